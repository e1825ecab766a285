{{- $name := include "trivet.name" . }}
{{- $found := include "trivet.found" . | fromYaml }}
{{- if and (include "trivet.generated" .) (not $found.hasSecret) }}
{{- if not $found.canLookUp }}
{{- fail "Helm cannot look up Secrets here, so each run would generate another: in place of tls.generate and auth.generate, set tls.existingSecret and auth.existingSecret" }}
{{- else if $found.used }}
{{- fail (printf "the Secret %s-generated is missing, and a new one would lock out all clients. Create it again, from the files of a pod that still runs: see \"The Secret is lost\" in docs/statefulset.md" $name) }}
{{- end }}
{{- /* Nothing renews the certificate, so it lasts as long as its CA, whose key is not kept. grpc-java trusts only one CA of each name. */}}
{{- $days := 3650 }}
{{- $ca := genCA (print "Trivet CA " (randAlphaNum 8)) $days }}
{{- $names := append (include "trivet.dnsNames" . | fromYamlArray) "localhost" }}
{{- $certificate := genSignedCert $name (list "127.0.0.1" "::1") $names $days $ca }}
# A hook, so that no upgrade, rollback or uninstall changes it.
apiVersion: v1
kind: Secret
metadata:
  {{- include "trivet.metadata" (list . "-generated") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
data:
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  token: {{ randAlphaNum 43 | b64enc }}
{{- end }}
