//go:build deployments

package deployments

import (
	"fmt"
	"strings"

	"polyreme/integration/harness"
)

// The test stands in for cert-manager and for the Prometheus operator. It does what their manuals say of the fields that the chart sets.

// define gives the API server a kind of object, and no schema for it.
func (s *apiServer) define(group, kind string) {
	plural := strings.ToLower(kind) + "s"
	s.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", fmt.Sprintf(`
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[3]s.%[1]s}
spec: {group: %[1]s, scope: Namespaced, names: {kind: %[2]s, plural: %[3]s},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}
`, group, kind, plural))
	harness.Await(s.t, "the API server knows "+kind, func() bool { return strings.Contains(s.ask("/apis/"+group+"/v1"), plural) })
}

// issueCertificate writes the Secret that the chart's Certificate asks for into a directory, and returns the file of its CA.
func (s *apiServer) issueCertificate(dir string) (ca string) {
	var certificate struct {
		Spec struct {
			SecretName string
			DNSNames   []string
			IssuerRef  struct{ Name string }
		}
	}
	decode(s.t, s.ask("/apis/cert-manager.io/v1/namespaces/shop/certificates/db"), &certificate)
	secret := dir + "/" + certificate.Spec.SecretName
	must(s.t, nil, "sh", "-ec", `mkdir "$1"; cd "$1"
		openssl req -x509 -newkey rsa:2048 -nodes -subj "/CN=$2" -keyout ca.key -out ca.crt
		openssl req -x509 -newkey rsa:2048 -nodes -subj / -CA ca.crt -CAkey ca.key -addext "subjectAltName=critical,$3" -addext basicConstraints=CA:FALSE \
			-addext extendedKeyUsage=serverAuth -keyout tls.key -out tls.crt
		chmod 644 tls.key`, "sh", secret, certificate.Spec.IssuerRef.Name, "DNS:"+strings.Join(certificate.Spec.DNSNames, ",DNS:"))
	return secret + "/ca.crt"
}

// scrape returns the metrics of each pod, as the chart's PodMonitor says to get them.
func (k *kubelet) scrape(api *apiServer, template string) (metrics []string) {
	type metadata struct{ Labels map[string]string }
	var pod struct{ Metadata metadata }
	var monitor struct {
		Metadata metadata
		Spec     struct {
			JobLabel            string
			Selector            struct{ MatchLabels map[string]string }
			PodMetricsEndpoints []struct {
				endpoint
				TLSConfig struct{ InsecureSkipVerify bool }
			}
		}
	}
	decode(k.t, template, &pod)
	decode(k.t, api.ask("/apis/monitoring.coreos.com/v1/namespaces/shop/podmonitors/db"), &monitor)
	spec := monitor.Spec
	for label, value := range spec.Selector.MatchLabels {
		if pod.Metadata.Labels[label] != value {
			k.t.Errorf("the pods lack the label %s=%s", label, value)
		}
	}
	if pod.Metadata.Labels[spec.JobLabel] != "polyreme" || monitor.Metadata.Labels["team"] != "data" {
		k.t.Errorf("the PodMonitor has the wrong job or labels: %+v", monitor)
	}
	curl := map[bool]string{true: "curl -skf", false: "curl -sf"}[spec.PodMetricsEndpoints[0].TLSConfig.InsecureSkipVerify]
	for i := range k.pods {
		metrics = append(metrics, must(k.t, nil, "ip", k.client.in(curl, k.url(i, spec.PodMetricsEndpoints[0].endpoint))...))
	}
	return metrics
}
