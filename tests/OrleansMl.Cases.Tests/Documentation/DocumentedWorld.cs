using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using OrleansMl.Cli;

namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>
/// A silo with API keys and every resource that the docs' commands reference: models, a dataset, topics and a key. Pages run against it
/// verbatim, in a directory that contains <c>examples</c>.
/// </summary>
public sealed partial class DocumentedWorld : IAsyncLifetime
{
    private const string Key = "the-administrators-key-of-the-pages";

    // Runs before every page. Assumes a running silo and an administrator key, makes failed requests fatal, bounds endless streams and
    // tolerates a broken pipe from "yes".
    private const string Prelude = """
        set -eo pipefail
        curl() {
          case " $* " in
            *" -N "*) command curl --fail-with-body --max-time 2 -H "X-Api-Key: $OML_API_KEY" "$@" || [ $? = 28 ] ;;
            *"X-Api-Key:"* | *"Authorization:"*) command curl --fail-with-body --max-time 100 "$@" ;;
            *) command curl --fail-with-body --max-time 100 -H "X-Api-Key: $OML_API_KEY" "$@" ;;
          esac
        }
        oml() {
          case "$1 $2" in
            "up "* | "down "*) ;;
            "topic read") timeout 5 dotnet "$OML_PROGRAM" "$@" || [ $? = 124 ] ;;
            *) if [ -n "$OML_WARM_CLI" ]; then "$OML_WARM_CLI" "$@"; else dotnet "$OML_PROGRAM" "$@"; fi ;;
          esac
        }
        openssl() { printf %s "$OML_API_KEY"; }
        yes() { command yes "$@" 2>/dev/null || true; }
        command -v grpcurl >/dev/null || grpcurl() { echo "grpcurl is not installed here" >&2; }

        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-docs-").FullName;
    private Uri _http = null!;
    private Uri _grpc = null!;
    private int _keys;

    public static string Root([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "..", "..", ".."));

    /// <summary>Runs a page's commands in one shell.</summary>
    /// <returns>The exit code, and all that was written.</returns>
    public async Task<(int Code, string Text)> RunAsync(string commands)
    {
        if (commands.Contains("parcels", StringComparison.Ordinal))
            await ResetParcelsAsync();

        // One key per page, since some pages revoke it.
        var key = await OmlAsync(
            "key",
            "create",
            $"shop-{++_keys}",
            "--role",
            "predictor",
            "--json"
        );
        var id = key.Json.GetProperty("key").GetProperty("id").GetString()!;
        var start = new ProcessStartInfo(
            "bash",
            ["-c", Prelude + RequireExitCodes(Placed(commands, id))]
        )
        {
            WorkingDirectory = _folder,
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
            Environment =
            {
                ["OML_URL"] = _http.ToString(),
                ["OML_API_KEY"] = Key,
                ["ACCESS_TOKEN"] = Key,
                ["OML_PROGRAM"] = Path.Combine(AppContext.BaseDirectory, "oml.dll"),
            },
        };
        using var shell = Process.Start(start)!;
        shell.StandardInput.Close();
        var cancel = TestContext.Current.CancellationToken;
        var output = shell.StandardOutput.ReadToEndAsync(cancel);
        var error = shell.StandardError.ReadToEndAsync(cancel);
        await shell.WaitForExitAsync(cancel);
        return (shell.ExitCode, await output + await error);
    }

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        foreach (var folder in new[] { "examples", "scripts" })
            Directory.CreateSymbolicLink(
                Path.Combine(_folder, folder),
                Path.Combine(Root(), folder)
            );
        // The element of a raw body: one row of two numbers.
        await File.WriteAllBytesAsync(
            Path.Combine(_folder, "row.f32"),
            new byte[8],
            TestContext.Current.CancellationToken
        );
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "tanks.csv"),
            "tank;zip;litres\nA;00123;1,5\nB;04711;12,25\nC;10115;7,0\n",
            TestContext.Current.CancellationToken
        );
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "customers.csv"),
            "age,city,member\n41,Oslo,true\n23,Bergen,\n",
            TestContext.Current.CancellationToken
        );
        await File.WriteAllLinesAsync(
            Path.Combine(_folder, "iris.csv"),
            [
                "sepal_length,sepal_width,petal_length,petal_width,species",
                .. Enumerable
                    .Range(0, 60)
                    .Select(i =>
                        i % 2 == 0
                            ? $"5.{i % 9},3.1,1.4,0.2,setosa"
                            : $"6.{i % 8},2.9,5.1,1.8,virginica"
                    ),
            ],
            TestContext.Current.CancellationToken
        );
        await File.WriteAllLinesAsync(
            Path.Combine(_folder, "visits.csv"),
            Enumerable
                .Range(0, 400)
                .Select(i => $"P{i / 5},{20 + i / 5 * 7 % 60},{i * 37 % 101},{i / 5 % 3 == 0}")
                .Prepend("patient,age,pulse,sick"),
            TestContext.Current.CancellationToken
        );
        await File.WriteAllLinesAsync(
            Path.Combine(_folder, "imagenet-classes.txt"),
            Enumerable.Range(0, 10).Select(i => $"class {i}"),
            TestContext.Current.CancellationToken
        );
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "request.json"),
            """{"instances":[{"x":[1,2]}]}""",
            TestContext.Current.CancellationToken
        );
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "late.yaml"),
            ManualBlock
                .Read("docs/guides/training/evaluation.md")
                .First(block => block.Mark == "yaml")
                .Text,
            TestContext.Current.CancellationToken
        );
        // Files that the pages expect the reader to supply.
        foreach (
            var (name, file) in new[]
            {
                ("churn.yaml", CasesSilo.File("docs/churn.yaml")),
                ("iris.yaml", Path.Combine(Root(), "examples/tables/iris-linear.yaml")),
                ("resnet50.onnx", CasesSilo.File("docs/fashion.onnx")),
                ("tagger.onnx", CasesSilo.File("docs/points.onnx")),
            }
        )
            File.Copy(file, Path.Combine(_folder, name));
        await WriteModelOfTwoFilesAsync();
        var up = await CasesSilo.OmlAt(
            "http://127.0.0.1:0",
            "up",
            "--detach",
            "--data",
            Path.Combine(_folder, "data"),
            "--grpc-url",
            "http://127.0.0.1:0",
            "--json",
            "--",
            "--OrleansMl:Reports:Automatic=false",
            "--Security:ApiKeys",
            $"root:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Key)))}"
        );
        var ready = up.Done().Json;
        _http = new Uri(ready.GetProperty("url").GetString()!);
        _grpc = new Uri(ready.GetProperty("grpcUrl").GetString()!);
        await OmlAsync(["dataset", "import", "fashion", .. await WriteImagesAsync()]);
        // Some to choose a champion from, and one more for a canary.
        foreach (
            var model in new[] { "fashion", "fashion", "fashion", "fashion", "points", "sums" }
        )
            await OmlAsync("model", "import", model, CasesSilo.File($"docs/{model}.onnx"));
        await OmlAsync("model", "alias", "fashion", "champion", "1");
        await OmlAsync("dataset", "import", "people", CasesSilo.File("docs/people.csv"));
        await OmlAsync("train", CasesSilo.File("docs/churn.yaml"), "--follow");
        await OmlAsync("model", "alias", "churn", "champion", "1");
        var examples = Path.Combine(_folder, "examples");
        foreach (var table in new[] { "parcels", "features/carriers" })
            await OmlAsync(
                "dataset",
                "import",
                Path.GetFileName(table),
                Path.Combine(examples, $"{table}.csv")
            );
        await OmlAsync("topic", "create", "carrier-figures");
        await OmlAsync(
            "feature-view",
            "create",
            "carriers",
            Path.Combine(examples, "features/carriers.yaml")
        );
        await OmlAsync("train", Path.Combine(examples, "features/parcels-known.yaml"), "--follow");
        await OmlAsync("topic", "create", "purchases", "--partitions", "8");
        await OmlAsync("topic", "create", "churn-scores");
        await OmlAsync(
            "subscription",
            "create",
            "purchases",
            "churn-scores",
            Path.Combine(examples, "serving/events-subscription.yaml")
        );
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await CasesSilo.OmlAt(null, "down", "--data", Path.Combine(_folder, "data"));
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Many pages append to the dataset <c>parcels</c> or promote <c>parcels-late</c>. Each starts from the original rows and without a champion.</summary>
    private async Task ResetParcelsAsync()
    {
        await OmlAsync(
            "dataset",
            "import",
            "parcels",
            Path.Combine(_folder, "examples", "parcels.csv")
        );

        var removed = await CasesSilo.OmlAt(
            _http.ToString(),
            "model",
            "alias",
            "parcels-late",
            "champion",
            "--remove",
            "--api-key",
            Key
        );
        // The first page finds no such model.
        if (removed.Code != ExitCodes.NotFound)
            removed.Done();
    }

    /// <summary>Writes random images in the Fashion-MNIST file format.</summary>
    private async Task<string[]> WriteImagesAsync()
    {
        const int Side = 28;
        var random = new Random(1);
        var files = new List<string>();
        foreach (var (part, count) in new[] { ("train", 40), ("t10k", 250) })
        {
            var pixels = new byte[count * Side * Side];
            random.NextBytes(pixels);
            byte[] labels = [.. Enumerable.Range(0, count).Select(i => (byte)(i % 10))];
            foreach (
                var (name, head, values) in new[]
                {
                    (
                        "images-idx3",
                        new byte[]
                        {
                            0,
                            0,
                            8,
                            3,
                            0,
                            0,
                            0,
                            (byte)count,
                            0,
                            0,
                            0,
                            Side,
                            0,
                            0,
                            0,
                            Side,
                        },
                        pixels
                    ),
                    ("labels-idx1", [0, 0, 8, 1, 0, 0, 0, (byte)count], labels),
                }
            )
            {
                files.Add(Path.Combine(_folder, $"{part}-{name}-ubyte"));
                await File.WriteAllBytesAsync(
                    files[^1],
                    [.. head, .. values],
                    TestContext.Current.CancellationToken
                );
            }
        }
        return [.. files];
    }

    /// <summary>A model that names its weights' file, beside this one and in a folder of its own.</summary>
    private async Task WriteModelOfTwoFilesAsync()
    {
        var cancel = TestContext.Current.CancellationToken;
        var model = await File.ReadAllBytesAsync(CasesSilo.File("onnx/two-files.onnx"), cancel);
        // The same length as the name that it replaces.
        "sentiment"u8.CopyTo(model.AsSpan(model.AsSpan().IndexOf("two-files.onnx.data"u8)));
        var own = Directory.CreateDirectory(Path.Combine(_folder, "sentiment")).FullName;
        foreach (var folder in new[] { _folder, own })
        {
            await File.WriteAllBytesAsync(Path.Combine(folder, "sentiment.onnx"), model, cancel);
            File.Copy(
                CasesSilo.File("onnx/two-files.onnx.data"),
                Path.Combine(folder, "sentiment.onnx.data")
            );
        }
    }

    private async Task<OmlRun> OmlAsync(params string[] args) =>
        (await CasesSilo.OmlAt(_http.ToString(), [.. args, "--api-key", Key])).Done();

    /// <summary>A line whose comment begins with "exits with N" must end with that exit code.</summary>
    private static string RequireExitCodes(string commands) =>
        ExpectedFailure().Replace(commands, "code=0; ${command} || code=$$?; [ $$code = ${code} ]");

    [GeneratedRegex(@"^(?<command>.+?) +# exits with (?<code>\d)(?::.*)?$", RegexOptions.Multiline)]
    private static partial Regex ExpectedFailure();

    // Replaces the pages' example addresses and IDs with real ones.
    private string Placed(string commands, string key) =>
        commands
            .Replace("127.0.0.1:8081", _grpc.Authority, StringComparison.Ordinal)
            .Replace("127.0.0.1:8080", _http.Authority, StringComparison.Ordinal)
            .Replace("localhost:8080", _http.Authority, StringComparison.Ordinal)
            .Replace("https://oml.example", $"http://{_http.Authority}", StringComparison.Ordinal)
            .Replace("https://10.0.0.5:8443", $"http://{_http.Authority}", StringComparison.Ordinal)
            .Replace("churn champion 8", "churn champion 1", StringComparison.Ordinal)
            .Replace("4f7k2m9x", key, StringComparison.Ordinal);
}
