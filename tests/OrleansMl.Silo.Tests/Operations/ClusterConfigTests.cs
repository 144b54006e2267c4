using System.Runtime.CompilerServices;
using OrleansMl.Core.Security;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Security;
using OrleansMl.Silo.Operations;
using YamlDotNet.RepresentationModel;

namespace OrleansMl.Silo.Tests.Operations;

/// <summary>Parses every file in cluster-config as its consumer would.</summary>
public sealed class ClusterConfigTests
{
    private static readonly string Folder = Path.Combine(FindRoot(), "cluster-config");

    [Fact]
    public void Every_file_is_covered()
    {
        var files = Directory
            .EnumerateFiles(Folder, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Folder, path).Replace('\\', '/'))
            // KubernetesTests reads these.
            .Where(path => !path.StartsWith("kubernetes", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal);

        Assert.Equal(
            [
                "local.json",
                "monitoring/alerts.test.yml",
                "monitoring/alerts.yml",
                "monitoring/dashboard.json",
                "mutual-tls/silo-1.json",
                "mutual-tls/silo-2.json",
                "prometheus-kubernetes.yml",
                "prometheus.yml",
                "three-silos/silo-1.json",
                "three-silos/silo-2.json",
                "three-silos/silo-3.json",
            ],
            files
        );
    }

    [Fact]
    public void The_local_file_matches_the_defaults()
    {
        var read = Load(["--config", Path.Combine(Folder, "local.json")]);
        var defaults = Load([]);

        Assert.Equivalent(defaults.Silo, read.Silo, strict: true);
        Assert.Equivalent(defaults.Storage, read.Storage, strict: true);
    }

    [Fact]
    public void Three_silos_share_one_cluster_and_database_and_nothing_else()
    {
        var silos = Enumerable
            .Range(1, 3)
            .Select(i => Load(["--config", Path.Combine(Folder, "three-silos", $"silo-{i}.json")]))
            .ToList();

        Assert.Single(silos.Select(silo => silo.Silo.ClusterId).Distinct());
        Assert.Single(silos.Select(silo => silo.Storage.Database.ConnectionString).Distinct());
        foreach (
            var distinct in new Func<SiloConfiguration, object>[]
            {
                silo => silo.Silo.Name,
                silo => silo.Silo.Url,
                silo => silo.Silo.GrpcUrl!,
                silo => silo.Silo.SiloPort,
                silo => silo.Silo.DataDirectory,
            }
        )
            Assert.Equal(3, silos.Select(distinct).Distinct().Count());
    }

    [Fact]
    public void Silos_with_mutual_tls_need_no_trusted_network_and_check_every_call()
    {
        foreach (var number in new[] { 1, 2 })
        {
            var silo = Load([
                "--config",
                Path.Combine(Folder, "mutual-tls", $"silo-{number}.json"),
            ]);
            var (issuer, options) = Assert.Single(silo.Security.Jwt.Issuers);

            Assert.False(silo.Silo.TrustedNetwork);
            Assert.Equal($"10.0.0.{number}", silo.Silo.AdvertisedAddress);
            Assert.EndsWith($"silo-{number}.crt", silo.Security.ClusterTls.Certificate);
            Assert.Equal(("corp", "operator"), (issuer, options.Roles["ml-ops"]));
            Assert.Equal(["orleansml"], options.Audiences);
            Assert.Equal(GrainCallCheck.Check, SiloGrainCalls.Decide(GrainCallCheck.Auto, silo));
        }
    }

    [Fact]
    public void Prometheus_scrapes_the_three_silos()
    {
        var targets = Strings(
            Documents("prometheus.yml").Single(),
            "scrape_configs",
            "static_configs",
            "targets"
        );
        var urls = Enumerable
            .Range(1, 3)
            .Select(i =>
                Load(["--config", Path.Combine(Folder, "three-silos", $"silo-{i}.json")]).Silo.Url
            );

        Assert.Equal(urls, targets.Select(target => $"http://{target}"));
    }

    private static List<YamlNode> Documents(string file)
    {
        var yaml = new YamlStream();
        using var reader = new StreamReader(Path.Combine(Folder, file));
        yaml.Load(reader);
        return [.. yaml.Documents.Select(document => document.RootNode)];
    }

    private static IEnumerable<string> Strings(YamlNode node, params string[] path)
    {
        IEnumerable<YamlNode> nodes = [node];
        foreach (var key in path)
            nodes = nodes.SelectMany(Items).Select(item => ((YamlMappingNode)item).Children[key]);
        return nodes.SelectMany(Items).Select(item => ((YamlScalarNode)item).Value!);
    }

    private static IEnumerable<YamlNode> Items(YamlNode node) =>
        node is YamlSequenceNode sequence ? sequence : [node];

    private static SiloConfiguration Load(IReadOnlyList<string> args) =>
        SiloConfiguration.Load(SiloCommandLine.Parse(args), new Dictionary<string, string?>());

    private static string FindRoot([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "..", "..", ".."));
}
