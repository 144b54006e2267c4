using System.Runtime.InteropServices;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Reports the uncompressed size of each device SDK, and of the ONNX Runtime that it needs.</summary>
internal static class SdkSizesPart
{
    public const string NodeModules = "src/typescript/node_modules";

    private const string Bundle = $$"""
        const options = { entryPoints: ["src/typescript/src/index.ts"], bundle: true, minify: true, format: "esm", outfile: process.argv[1] };
        require("./{{NodeModules}}/esbuild").buildSync(options);
        console.log("{}");
        """;

    private static readonly string[] Assemblies = ["Devices", "Client", "Contracts", "Updates"];

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions _,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var platform =
            $"{(OperatingSystem.IsMacOS() ? "osx" : "linux")}-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant();
        BenchRow[] rows =
        [
            Size(
                ".NET SDK: its four assemblies, untrimmed",
                Assemblies.Select(name =>
                    Path.Combine(AppContext.BaseDirectory, $"OrleansMl.{name}.dll")
                )
            ),
            Size(
                $"ONNX Runtime for {platform}",
                Directory.GetFiles(
                    Path.Combine(AppContext.BaseDirectory, "runtimes", platform, "native"),
                    "libonnxruntime.*"
                )
            ),
            Size(
                "Python SDK: the orleansml package",
                Directory.GetFiles("src/python/orleansml", "*.py", SearchOption.AllDirectories)
            ),
            File.Exists(KotlinSdk.Jar)
                ? Size("Kotlin SDK: the jar without its dependencies", KotlinSdk.Jar)
                : BenchRow.Skipped("Kotlin SDK", KotlinSdk.Advice),
        ];
        if (!Programs.IsInstalled("node") || !File.Exists($"{NodeModules}/.installed"))
            return [.. rows, BenchRow.Skipped("TypeScript SDK", "run scripts/node-env")];

        var bundle = Path.Combine(folder, "device.js");
        await Measurement.RunAsync(
            "node",
            ["-e", Bundle, bundle],
            new Dictionary<string, string>(),
            cancellationToken
        );
        return
        [
            .. rows,
            Size("TypeScript SDK: minified with its dependencies", bundle),
            Size(
                "ONNX Runtime for WebAssembly",
                $"{NodeModules}/onnxruntime-web/dist/ort-wasm-simd-threaded.wasm"
            ),
        ];
    }

    private static BenchRow Size(string name, params IEnumerable<string> files) =>
        BenchRow.Measured(name, "KiB", files.Sum(file => new FileInfo(file).Length) / 1024.0);
}
