using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using OrleansMl.Core.Inference;
using OrleansMl.Updates.Safetensors;
using static System.FormattableString;

namespace OrleansMl.Cases.Tests.Training;

/// <summary>A version that states an ε holds nothing from a single row, although its dataset is not private.</summary>
public sealed partial class PrivateVersionTests(CasesSilo silo)
{
    private const string Diagnosis = "zq-rare-disease";
    private const double Salary = 987654.25;

    // It is the only row with a fraction, a missing age, a time of day or an undeclared diagnosis.
    private const string UniqueRow =
        $"{Diagnosis},987654.25,,1999-12-31 23:59:58,{Diagnosis} seen,true,train";

    private const string Inputs = """
        input_features:
          - { name: diagnosis, type: category }
          - { name: salary, type: number }
          - { name: age, type: number }
          - { name: admitted, type: date }
          - { name: remark, type: text }
        """;

    // With this ε, the noise is too small to change how the row counts are rounded.
    private const string Declared = """
        privacy:
          epsilon: 50
          columns:
            diagnosis: { values: [flu, cold, asthma] }
            salary: { min: 0, max: 100000 }
            age: { min: 0, max: 100 }
            admitted: { from: 2020-01-01, to: 2030-01-01 }
        """;

    private static readonly string[] NoisyMetrics = ["accuracy", "precision", "recall", "f1"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Versions_of_tables_that_differ_in_one_row_are_identical_apart_from_noise()
    {
        var rows = Rows(2_600);

        var without = await ShipAsync("neighbor-a", rows);
        var replaced = await ShipAsync("neighbor-b", [UniqueRow, .. rows.Skip(1)]);
        var added = await ShipAsync("neighbor-c", [UniqueRow, .. rows]);

        Assert.Equal(without, replaced);
        Assert.Equal(without, added);

        // The baseline of an explanation would reveal the training rows' mean, so it is the declared one.
        var explained = await silo.Oml([
            .. "predict neighbor-c --explain occlusion --json --row".Split(' '),
            .. "diagnosis=flu salary=50000 age=90 admitted=2024-12-31 remark=none".Split(' '),
        ]);
        var outputs = explained.Done().Json.GetProperty("predictions")[0].GetProperty("outputs");
        double ContributionOf(string input) =>
            outputs.GetProperty($"explanation_{input}")[0].GetDouble();
        Assert.Equal(0, ContributionOf("salary"), 1e-6);
        Assert.Equal(0, ContributionOf("admitted"), 1e-6);
        Assert.NotEqual(0, ContributionOf("age"));

        var quantized = await silo.Oml(
            "model",
            "quantize",
            "neighbor-c@1",
            "--dataset",
            "neighbor-c"
        );
        Assert.Contains("would not be differentially private", quantized.Ended(2).Error);
    }

    [Theory]
    [InlineData("undeclared-all", "input_features: all")]
    [InlineData("undeclared-listed", Inputs)]
    public async Task A_run_without_declarations_is_rejected_with_those_to_add(
        string name,
        string inputs
    )
    {
        await ImportAsync(name, [UniqueRow, .. Rows(100)]);

        var error = (await TrainAsync(name, $"{inputs}\nprivacy: {{ epsilon: 1 }}")).Ended(2).Error;

        Assert.Contains(
            "diagnosis: { values: [a, b, c] }, salary: { min: 0, max: 100 }, age: { min: 0, max: 100 }, admitted: { from: 2020-01-01, to: 2030-01-01 }",
            error
        );
        Assert.DoesNotContain(Diagnosis, error);
    }

    [Fact]
    public async Task Other_ways_from_the_rows_into_a_private_version_are_rejected()
    {
        const string Name = "seen-rows";
        const string Private = $"{Inputs}\n{Declared}";
        await ImportAsync(Name, Rows(100));
        await ImportAsync("seen-other", Rows(101));
        await ImportAsync("seen-by-time", Rows(100), "--time", "admitted");
        (await TrainAsync(Name, Inputs)).Done();
        (await TrainAsync("seen-other", $"{Inputs}\nstart_from: {Name}@1")).Done();
        var search = await WriteAsync(
            "seen-search.yaml",
            $"trials: 2\ntraining:\n  {Config(Name, $"{Inputs}\nprivacy: {{ epsilon: 1 }}").ReplaceLineEndings("\n  ")}"
        );

        var child = await TrainAsync(Name, $"{Private}\nstart_from: {Name}@1");
        var grandchild = await TrainAsync(Name, $"{Private}\nstart_from: seen-other@1");
        var byTime = await TrainAsync("seen-by-time", Private);
        var searched = await silo.Oml("search", "create", search);

        Assert.Contains($"already trained on the dataset '{Name}'", child.Ended(2).Error);
        Assert.Contains($"already trained on the dataset '{Name}'", grandchild.Ended(2).Error);
        Assert.Contains("split by time", byTime.Ended(2).Error);
        Assert.Contains("'privacy' cannot be part of a search", searched.Ended(2).Error);
    }

    private static List<string> Rows(int count) =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(row =>
                    Invariant(
                        $"{(row % 3) switch { 0 => "flu", 1 => "cold", _ => "asthma" }},{20_000 + (row * 17)},{20 + (row % 61)},2024-03-{1 + (row % 28):00},visit {row % 7},{row % 61 > 30},{(row < 2_000 ? "train" : row % 2 == 0 ? "validation" : "test")}"
                    )
                ),
        ];

    private static string Config(string name, string keys) =>
        $$"""
            model: {{name}}
            dataset: {{name}}
            output_features: [{ name: sick, type: binary }]
            trainer: { epochs: 1 }
            {{keys}}
            """;

    private static async Task<Dictionary<string, byte[]>> UnpackAsync(string bundle)
    {
        Dictionary<string, byte[]> files = [];
        await using var archive = await ZipFile.OpenReadAsync(bundle, Token);
        foreach (var entry in archive.Entries)
        {
            using var content = new MemoryStream();
            await using var stream = await entry.OpenAsync(Token);
            await stream.CopyToAsync(content, Token);
            files[Path.GetFileName(entry.FullName)] = content.ToArray();
        }
        return files;
    }

    /// <summary>Returns text in which each byte is one character.</summary>
    private static string AsText(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    [GeneratedRegex(
        @"[0-9a-f]{64}|\b[0-9a-z]{26}\b|""createdAt"":""[^""]*""",
        RegexOptions.None,
        1_000
    )]
    private static partial Regex HashesIdsAndTimes { get; }

    /// <summary>Trains on the rows, and returns the version's record and all files of its bundle, without their noised values.</summary>
    private async Task<List<string>> ShipAsync(string name, List<string> rows)
    {
        var bundle = silo.Scratch($"{name}.omlbundle");
        await ImportAsync(name, rows, "--split-by", "part");
        (await TrainAsync(name, $"{Inputs}\n{Declared}")).Done();
        (await silo.Oml("model", "report", $"{name}@1")).Done();
        (await silo.Oml("model", "export", $"{name}@1", bundle)).Done();

        var record = JsonNode.Parse(
            await silo.Http.GetStringAsync($"api/v1/models/{name}/versions/1", Token)
        )!;
        var files = await UnpackAsync(bundle);
        var manifest = JsonNode.Parse(files["bundle.json"])!;
        var (onnx, weights) = (files[$"{record["onnx"]}"], files[$"{record["weights"]}"]);
        var golden = GoldenSample.Parse(
            await silo.Http.GetByteArrayAsync($"api/v1/artifacts/{record["golden"]}", Token)
        );

        List<string> decoded =
        [
            $"{record}",
            .. files.Values.Select(file => AsText(file)),
            .. golden.Inputs.Select(input => AsText(input.Data.Span)),
        ];
        string[] secrets =
        [
            Diagnosis,
            "987654",
            "1999-12-31",
            AsText(BitConverter.GetBytes(Salary)),
            AsText(BitConverter.GetBytes((float)Salary)),
        ];
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, string.Concat(decoded)));

        // Any other file would be a drift reference or a report.
        Assert.Equal(3, files.Count);

        var path = silo.Scratch($"{name}.safetensors");
        await File.WriteAllBytesAsync(path, weights, Token);
        var noised = SafetensorsFile
            .Read(path)
            .Tensors.Select(tensor => AsText(MemoryMarshal.AsBytes(tensor.AsSingles())))
            .ToList();
        return
        [
            WithoutMetrics(record, record),
            WithoutMetrics(manifest, manifest["versions"]![0]!["version"]!),
            WithoutWeights(onnx),
            WithoutWeights(weights),
            .. golden.Inputs.Select(input => AsText(input.Data.Span)),
        ];

        string WithoutWeights(byte[] file) =>
            noised.Aggregate(AsText(file), (text, tensor) => text.Replace(tensor, "NOISED"));

        string WithoutMetrics(JsonNode document, JsonNode version)
        {
            var evaluations = version["evaluations"]!.AsArray();
            Assert.Equal(["validation", "test"], evaluations.Select(each => $"{each!["split"]}"));
            foreach (var evaluation in evaluations)
            {
                var metrics = evaluation!["metrics"]!.AsObject();
                Assert.Empty(metrics.Select(metric => metric.Key).Except(NoisyMetrics));
                metrics.Clear();
            }
            return HashesIdsAndTimes.Replace(document.ToJsonString(), "").Replace(name, "NAME");
        }
    }

    private async Task ImportAsync(string name, List<string> rows, params string[] options)
    {
        var table = await WriteAsync(
            $"{name}.csv",
            $"diagnosis,salary,age,admitted,remark,sick,part\n{string.Join('\n', rows)}\n"
        );
        (await silo.Oml(["dataset", "import", name, table, .. options])).Done();
    }

    private async Task<OmlRun> TrainAsync(string name, string keys) =>
        await silo.Oml("train", await WriteAsync($"{name}.yaml", Config(name, keys)), "--follow");

    private async Task<string> WriteAsync(string name, string text)
    {
        var path = silo.Scratch(name);
        await File.WriteAllTextAsync(path, text, Token);
        return path;
    }
}
