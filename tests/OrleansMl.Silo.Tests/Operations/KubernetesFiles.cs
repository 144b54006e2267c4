using System.Diagnostics;
using System.Runtime.CompilerServices;
using k8s;

namespace OrleansMl.Silo.Tests.Operations;

/// <summary>
/// Parses cluster-config's Kubernetes manifests with the official .NET client's generated types, rejecting unknown and duplicate fields.
/// cert-manager and kustomize objects, which that API lacks, are read as dictionaries.
/// </summary>
internal static class KubernetesFiles
{
    private static readonly Dictionary<string, Type> Foreign = new()
    {
        ["kustomize.config.k8s.io/v1alpha1/Component"] = typeof(Dictionary<object, object>),
        ["cert-manager.io/v1/Certificate"] = typeof(Dictionary<object, object>),
        ["keda.sh/v1alpha1/ScaledObject"] = typeof(Dictionary<object, object>),
        ["cert-manager.io/v1/Issuer"] = typeof(Dictionary<object, object>),
    };

    public static string Folder { get; } =
        Path.GetFullPath(Path.Combine(FolderOf(), "..", "..", "..", "cluster-config"));

    /// <summary>All objects of the files that <c>kubectl apply -f</c> would take.</summary>
    public static IReadOnlyList<object> Read(string folder, string files = "*.yaml") =>
        [
            .. Directory
                .EnumerateFiles(Path.Combine(Folder, folder), files)
                .Order(StringComparer.Ordinal)
                .SelectMany(file => Parse(File.ReadAllText(file))),
        ];

    /// <summary>All objects that <c>kubectl apply -k</c> would apply. Skips the test where no kubectl can build them.</summary>
    public static async Task<IReadOnlyList<object>> BuildAsync(string path)
    {
        var (_, version) = await RunAsync("version", "--client");
        // Components need kustomize 4, which kubectl includes since 1.21 and reports since 1.24.
        Assert.SkipUnless(
            version.Contains("Kustomize Version", StringComparison.Ordinal),
            "This machine has no kubectl of version 1.24 or later."
        );
        var (code, output) = await RunAsync("kustomize", path);
        Assert.True(code == 0, output);
        return Parse(output);
    }

    private static List<object> Parse(string text) =>
        KubernetesYaml.LoadAllFromString(text, Foreign, strict: true);

    private static async Task<(int Code, string Output)> RunAsync(params string[] arguments)
    {
        try
        {
            using var process = Process.Start(
                new ProcessStartInfo("kubectl", arguments)
                {
                    UseShellExecute = false,
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
            var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
            var output = await process.StandardOutput.ReadToEndAsync(CancellationToken.None);
            await process.WaitForExitAsync(CancellationToken.None);
            return (process.ExitCode, process.ExitCode == 0 ? output : await errors);
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return (-1, "");
        }
    }

    private static string FolderOf([CallerFilePath] string file = "") =>
        Path.GetDirectoryName(file)!;
}
