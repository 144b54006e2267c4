using System.Diagnostics;
using System.Text;
using System.Text.Json;

namespace OrleansMl.Benchmarks.Pretrained;

/// <summary>The parts of <see cref="PretrainedBench"/> that use text.</summary>
internal static class TextParts
{
    private const int Callers = 32;
    private const int Words = 30_000;

    public static async Task<IReadOnlyList<BenchRow>> EmbeddingsAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        await PythonPeer.RunAsync(
            options,
            PretrainedBench.TorchScript,
            ["export_text", folder, $"{Words}"],
            cancellationToken
        );
        await using var silo = await PretrainedBench.StartAsync([folder], cancellationToken);
        using var server = Process.Start(
            new ProcessStartInfo(options.Python, [PretrainedBench.TorchScriptPath, "serve", folder])
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                Environment = { ["HF_HUB_OFFLINE"] = "1", ["OMP_NUM_THREADS"] = "1" },
            }
        )!;
        try
        {
            var port = await server.StandardOutput.ReadLineAsync(cancellationToken)
                ?? throw new InvalidOperationException("The Python server did not start.");
            return await CompareAsync(
                options,
                silo.Url,
                new Uri($"http://127.0.0.1:{port}"),
                cancellationToken
            );
        }
        finally
        {
            server.Kill();
        }
    }

    public static async Task<IReadOnlyList<BenchRow>> QuantizeAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        const string Config = """
            input_features: [{ name: text, type: text, encoder: { type: pretrained, model: encoder } }]
            output_features: [{ name: category, type: category }]
            """;
        var (encoder, rows) = (
            Path.Combine(options.Data, "minilm"),
            Path.Combine(options.Data, "banking77.csv")
        );
        if (!Directory.Exists(encoder) || !File.Exists(rows))
            return
            [
                BenchRow.Skipped(
                    "INT8",
                    "name a folder with minilm/ and banking77.csv (text, category, split) with --data"
                ),
            ];

        await using var silo = await PretrainedBench.StartAsync([encoder], cancellationToken);
        await PretrainedBench.TrainAsync(
            silo,
            [rows, "--split-by", "split"],
            Config,
            cancellationToken
        );
        var result = JsonElement.Parse(
            await silo.OmlAsync(["model", "quantize", "classifier", "--json"], cancellationToken)
        );
        var scores = result.GetProperty("comparison").GetProperty("slices")[0];
        return
        [
            BenchRow.Measured("Banking77: accuracy in FP32", "", Accuracy("against")),
            BenchRow.AtMost(
                "INT8: accuracy lost",
                "",
                Accuracy("against") - Accuracy("metrics"),
                0.01
            ),
            BenchRow.AtMost("INT8: size", "of FP32", Ratio("bytes", "originalBytes"), 0.35),
            BenchRow.Measured(
                "INT8: latency of one text",
                "of FP32",
                Ratio("milliseconds", "originalMilliseconds")
            ),
            BenchRow.Measured(
                "INT8: throughput of batches",
                "of FP32",
                Ratio("rowsPerSecond", "originalRowsPerSecond")
            ),
        ];

        double Accuracy(string side) =>
            scores.GetProperty(side).GetProperty("accuracy").GetDouble();
        double Ratio(string ours, string original) =>
            result.GetProperty(ours).GetDouble() / result.GetProperty(original).GetDouble();
    }

    private static async Task<IReadOnlyList<BenchRow>> CompareAsync(
        BenchOptions options,
        Uri silo,
        Uri peer,
        CancellationToken cancellationToken
    )
    {
        var random = new Random(1);
        List<double> ours = [],
            theirs = [];
        var difference = 0.0;
        // The first round warms both servers up.
        for (var round = 0; round <= options.Rounds; round++)
        {
            string[] texts =
            [
                .. Enumerable
                    .Range(0, options.Scaled(600, min: Callers))
                    .Select(_ => DrawText(random)),
            ];
            var served = await EmbedAsync(silo, texts, ours, cancellationToken);
            var expected = await EmbedAsync(peer, texts, theirs, cancellationToken);
            difference = Math.Max(
                difference,
                served.Zip(expected, (a, b) => Math.Abs(a - b)).Max()
            );
        }

        return
        [
            BenchRow.Against(
                $"embed texts of 4 to 128 words, {Callers} callers",
                "texts/s",
                ours[1..],
                theirs[1..],
                largerIsBetter: true,
                "peer: transformers behind http.server",
                limit: 1.5
            ),
            BenchRow.AtMost("largest difference from transformers", "", difference, 1e-4),
        ];
    }

    /// <summary>Lengths are log-uniform, because short texts are more common than long ones.</summary>
    private static string DrawText(Random random) =>
        string.Join(
            ' ',
            Enumerable
                .Range(0, (int)(4 * Math.Pow(32, random.NextDouble())))
                .Select(_ => $"w{random.Next(Words)}")
        );

    /// <summary>Returns all values of all embeddings, and adds the throughput to <paramref name="rates"/>.</summary>
    private static async Task<float[]> EmbedAsync(
        Uri server,
        string[] texts,
        List<double> rates,
        CancellationToken cancellationToken
    )
    {
        using var http = new HttpClient();
        var responses = new byte[texts.Length][];
        var callers = new ParallelOptions
        {
            MaxDegreeOfParallelism = Callers,
            CancellationToken = cancellationToken,
        };
        var began = Stopwatch.GetTimestamp();
        await Parallel.ForAsync(0, texts.Length, callers, async (i, stop) =>
        {
            using var body = new StringContent(
                JsonSerializer.Serialize(new { model = "encoder", input = texts[i] }),
                Encoding.UTF8,
                "application/json"
            );
            using var response = await http.PostAsync(
                new Uri(server, "/v1/embeddings"),
                body,
                stop
            );
            responses[i] = await response
                .EnsureSuccessStatusCode()
                .Content.ReadAsByteArrayAsync(stop);
        });
        rates.Add(texts.Length / Stopwatch.GetElapsedTime(began).TotalSeconds);
        return
        [
            .. responses.SelectMany(json =>
                JsonElement
                    .Parse(json)
                    .GetProperty("data")[0]
                    .GetProperty("embedding")
                    .Deserialize<float[]>()!
            ),
        ];
    }
}
