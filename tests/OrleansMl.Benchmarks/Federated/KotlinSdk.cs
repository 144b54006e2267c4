using System.Diagnostics;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>The Kotlin SDK as <c>scripts/kotlin-env</c> builds it.</summary>
internal static class KotlinSdk
{
    public const string Jar = "artifacts/kotlin/orleansml-device.jar";
    public const string Advice = "run scripts/kotlin-env";

    private const int ToolsUnavailable = 3;

    /// <summary>Builds the SDK if it has changed. Returns false if a tool is missing.</summary>
    public static async Task<bool> TryBuildAsync(CancellationToken cancellationToken)
    {
        using var build = Process.Start(
            new ProcessStartInfo(Path.GetFullPath("scripts/kotlin-env"))
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
            }
        )!;
        await build.WaitForExitAsync(cancellationToken);
        return build.ExitCode is 0 or ToolsUnavailable
            ? build.ExitCode == 0
            : throw new InvalidOperationException("The Kotlin SDK could not be compiled.");
    }

    /// <summary>Returns the CPU milliseconds of a step on random images, in a new process.</summary>
    public static async Task<double> MeasureStepAsync(
        BenchPackage package,
        string folder,
        int batch,
        int steps,
        CancellationToken cancellationToken
    )
    {
        var result = await Measurement.RunAsync(
            Path.GetFullPath("artifacts/kotlin/run"),
            [
                "orleansml.device.test.StepBenchmark",
                Path.Combine(folder, package.Package.Manifest.Sha256.Hex),
                Path.Combine(folder, package.Package.Weights.Hex),
                $"{batch}",
                $"{steps}",
            ],
            new Dictionary<string, string>(),
            cancellationToken
        );
        return result.GetProperty("milliseconds").GetDouble();
    }
}
