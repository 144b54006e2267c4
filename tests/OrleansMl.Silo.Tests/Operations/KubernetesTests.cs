using k8s.Models;
using OrleansMl.Contracts.Trust.Tls;
using OrleansMl.Hosting.Operations;
using OrleansMl.Silo.Operations;

namespace OrleansMl.Silo.Tests.Operations;

/// <summary>Checks that the Kubernetes manifests are valid and consistent with each other and the silo.</summary>
public sealed class KubernetesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-kube-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_pod_starts_a_silo_with_a_valid_configuration_that_fits_its_ports_labels_and_grace_period()
    {
        var objects = KubernetesFiles.Read("kubernetes");
        var pod = Silos(objects).Spec.Template;
        var container = Assert.Single(pod.Spec.Containers);
        var silo = Configure(objects);

        Assert.True(silo.Silo.Kubernetes);
        Assert.Equal("orleansml-0", silo.Silo.Name);
        Assert.Equal("10.0.0.7", silo.Silo.AdvertisedAddress);
        Assert.Equal(
            [
                PortOf(silo.Silo.Url),
                PortOf(silo.Silo.GrpcUrl!),
                silo.Silo.SiloPort,
                silo.Silo.GatewayPort!.Value,
            ],
            container.Ports.Select(port => port.ContainerPort)
        );
        Assert.Equal(silo.Silo.ClusterId, pod.Metadata.Labels["orleans/clusterId"]);
        Assert.Equal(silo.Silo.ServiceId, pod.Metadata.Labels["orleans/serviceId"]);
        var pause = int.Parse(container.Lifecycle.PreStop.Exec.Command[1]);
        Assert.True(
            pod.Spec.TerminationGracePeriodSeconds
                > pause + silo.Workers.HandOverTimeoutSeconds + 45
        );
        Assert.Equal("/health/ready", container.StartupProbe.HttpGet.Path);
        Assert.Equal("/health/ready", container.ReadinessProbe.HttpGet.Path);
        Assert.Equal("/health/live", container.LivenessProbe.HttpGet.Path);
        // Where the silo writes on a read-only root.
        var mounts = container.VolumeMounts.Select(mount => mount.MountPath).ToList();
        Assert.Contains(silo.Silo.DataDirectory, mounts);
        Assert.Contains("/tmp", mounts);
    }

    [Fact]
    public void Services_budget_policy_and_account_are_those_of_the_silos()
    {
        var objects = KubernetesFiles.Read("kubernetes");
        var set = Silos(objects);
        var labels = set.Spec.Template.Metadata.Labels;
        List<IDictionary<string, string>> selectors =
        [
            set.Spec.Selector.MatchLabels,
            .. objects.OfType<V1Service>().Select(service => service.Spec.Selector),
            Single<V1PodDisruptionBudget>(objects).Spec.Selector.MatchLabels,
            Single<V1NetworkPolicy>(objects).Spec.PodSelector.MatchLabels,
        ];

        Assert.Equal(5, selectors.Count);
        Assert.All(selectors, selector =>
            Assert.All(selector, label => Assert.Contains(label, labels))
        );
        Assert.Contains(objects.OfType<V1Service>(), service =>
            service.Metadata.Name == set.Spec.ServiceName
        );
        var account = set.Spec.Template.Spec.ServiceAccountName;
        Assert.Equal(account, Single<V1ServiceAccount>(objects).Metadata.Name);
        Assert.Equal(account, Single<V1RoleBinding>(objects).Subjects.Single().Name);
    }

    [Theory]
    [InlineData("database", typeof(V1StatefulSet))]
    [InlineData("autoscaling", typeof(V2HorizontalPodAutoscaler))]
    [InlineData("mutual-tls", typeof(V1StatefulSet))]
    public void The_parts_are_objects_that_Kubernetes_knows(string part, Type type) =>
        Assert.Contains(KubernetesFiles.Read($"kubernetes-parts/{part}"), document =>
            document.GetType() == type
        );

    [Theory]
    [InlineData("kubernetes")]
    [InlineData("kubernetes-trial")]
    [InlineData("kubernetes-tls")]
    [InlineData("kubernetes-gpu")]
    public async Task Each_folder_is_built_and_its_pods_meet_the_restricted_security_standard(
        string folder
    )
    {
        var objects = await KubernetesFiles.BuildAsync(
            Path.Combine(KubernetesFiles.Folder, folder)
        );

        foreach (var pod in objects.OfType<V1StatefulSet>().Select(set => set.Spec.Template.Spec))
        {
            Assert.True(pod.SecurityContext.RunAsNonRoot);
            Assert.Equal("RuntimeDefault", pod.SecurityContext.SeccompProfile.Type);
            Assert.All(pod.Containers.Select(container => container.SecurityContext), context =>
            {
                Assert.False(context.AllowPrivilegeEscalation);
                Assert.True(context.ReadOnlyRootFilesystem);
                Assert.Equal(["ALL"], context.Capabilities.Drop);
            });
        }
        Assert.Equal(
            folder == "kubernetes-tls",
            Configure(objects).Security.ClusterTls.IsConfigured()
        );
        Assert.Equal(folder != "kubernetes-tls", Configure(objects).Silo.TrustedNetwork);
    }

    [Fact]
    public async Task An_autoscaler_alone_decides_how_many_silos_there_are()
    {
        var path = Path.GetRelativePath(_folder, KubernetesFiles.Folder);
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "kustomization.yaml"),
            $"resources: [{path}/kubernetes]\ncomponents: [{path}/kubernetes-parts/autoscaling, {path}/kubernetes-parts/mutual-tls]\n",
            TestContext.Current.CancellationToken
        );
        var objects = await KubernetesFiles.BuildAsync(_folder);
        var set = Silos(objects);
        var scaler = Single<V2HorizontalPodAutoscaler>(objects).Spec;

        Assert.Null(set.Spec.Replicas);
        Assert.Equal(
            (set.ApiVersion, set.Kind, set.Metadata.Name),
            (
                scaler.ScaleTargetRef.ApiVersion,
                scaler.ScaleTargetRef.Kind,
                scaler.ScaleTargetRef.Name
            )
        );
        Assert.Equal(Silos(KubernetesFiles.Read("kubernetes")).Spec.Replicas, scaler.MinReplicas);
        // As the Prometheus exporter writes oml.serving.threads.utilization, which the grains' tests look for.
        Assert.Equal(
            "oml_serving_threads_utilization",
            Assert.Single(scaler.Metrics).Pods.Metric.Name
        );
    }

    [Fact]
    public async Task Gpu_silos_only_train_inherit_mutual_tls_and_are_protected_by_the_network_policy()
    {
        var path = Path.GetRelativePath(_folder, KubernetesFiles.Folder);
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "kustomization.yaml"),
            $"resources: [{path}/kubernetes]\ncomponents: [{path}/kubernetes-parts/mutual-tls, {path}/kubernetes-parts/gpu]\n",
            TestContext.Current.CancellationToken
        );
        var objects = await KubernetesFiles.BuildAsync(_folder);
        var silo = Configure(objects, "orleansml-gpu");
        var labels = Silos(objects, "orleansml-gpu").Spec.Template.Metadata.Labels;
        var name = labels["app.kubernetes.io/name"];

        Assert.Equal(["train"], silo.Silo.Roles);
        Assert.Equal(["cuda:0"], silo.Silo.Slots);
        Assert.True(silo.Security.ClusterTls.IsConfigured());
        Assert.Equal(silo.Silo.ClusterId, labels["orleans/clusterId"]);

        var policy = Single<V1NetworkPolicy>(objects).Spec;
        Assert.Contains(name, policy.PodSelector.MatchExpressions.Single().Values);
        Assert.Contains(
            policy
                .Ingress.Single(rule => rule.Ports.Any(port => port.Port.Value == "11111"))
                .FromProperty,
            peer => peer.PodSelector.MatchLabels.Values.Contains(name)
        );
        var clients = objects
            .OfType<V1Service>()
            .Single(service => service.Metadata.Name == "orleansml");
        Assert.DoesNotContain(name, clients.Spec.Selector.Values);
    }

    [Fact]
    public void Certificates_have_the_roles_and_usages_that_silos_require()
    {
        var certificates = KubernetesFiles
            .Read("kubernetes-parts/mutual-tls", "certificates.yaml")
            .Cast<Dictionary<object, object>>()
            .Where(document => (string)document["kind"] == "Certificate")
            .ToDictionary(
                document => (string)((Dictionary<object, object>)document["metadata"])["name"],
                document => (Dictionary<object, object>)document["spec"]
            );

        foreach (var role in new[] { CertificateRoles.Silo, CertificateRoles.Client })
        {
            var spec = certificates[$"orleansml-{role}"];
            var subject = (Dictionary<object, object>)spec["subject"];
            Assert.Equal([role], (IEnumerable<object>)subject["organizationalUnits"]);
            var uses = (List<object>)spec["usages"];
            Assert.Contains("client auth", uses);
            Assert.Equal(role == CertificateRoles.Silo, uses.Contains("server auth"));
        }
    }

    private static V1StatefulSet Silos(IReadOnlyList<object> objects, string name = "orleansml") =>
        objects.OfType<V1StatefulSet>().Single(set => set.Metadata.Name == name);

    private static T Single<T>(IReadOnlyList<object> objects) => Assert.Single(objects.OfType<T>());

    private static int PortOf(string url) =>
        new Uri(url.Replace("+", "0.0.0.0", StringComparison.Ordinal)).Port;

    private SiloConfiguration Configure(IReadOnlyList<object> objects, string name = "orleansml")
    {
        var file = Path.Combine(_folder, "silo.json");
        File.WriteAllText(file, Single<V1ConfigMap>(objects).Data["silo.json"]);
        var container = Silos(objects, name).Spec.Template.Spec.Containers.Single();
        return SiloConfiguration.Load(
            SiloCommandLine.Parse([.. container.Args, "--config", file]),
            container.Env.ToDictionary(
                variable => variable.Name,
                variable => (string?)(variable.Value ?? PodValue(variable.Name))
            )
        );
    }

    // What the pod's fields and the secret would give.
    private static string PodValue(string name) =>
        name switch
        {
            "POD_NAME" => "orleansml-0",
            "OML_Silo__AdvertisedAddress" or "POD_IP" => "10.0.0.7",
            "OML_Storage__Database__ConnectionString" => "Host=postgres;Database=oml;Username=oml",
            "OML_Security__ApiKeys" => new string('a', 64),
            "POD_NAMESPACE" or "ORLEANS_SERVICE_ID" or "ORLEANS_CLUSTER_ID" => "orleansml",
            _ => throw new InvalidOperationException(
                $"The StatefulSet sets '{name}', which nothing reads."
            ),
        };
}
