using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Benchmarks.Features;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;

namespace OrleansMl.Benchmarks.Labels;

/// <summary>
/// Labels generated messages with 20 functions, and again after a change to one of them. Our time runs from saving the labeling to
/// the stored dataset version. Snorkel's covers its applier and label model on a DataFrame that is already in memory.
/// </summary>
internal static class SpeedPart
{
    private const string Votes = "difference from Snorkel's vote counts";
    private const int FullRows = 1_000_000;
    private const int KeywordFunctions = 12;
    private const int RegexFunctions = 5;
    private const int LengthFunctions = 3;
    private const int Topics = KeywordFunctions + RegexFunctions;

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var rows = Math.Max(1_000, (int)(FullRows * options.Scale));
        var (table, rules) = (
            Path.Combine(folder, "messages.csv"),
            Path.Combine(folder, "functions.json")
        );
        await File.WriteAllLinesAsync(table, Messages(rows), cancellationToken);
        await File.WriteAllTextAsync(rules, Document(isChanged: false), cancellationToken);

        await using var silo = await BenchSilo.StartAsync(
            ["gateway", "serve", "train"],
            cancellationToken
        );
        using var client = FeaturesBench.Connect(silo);
        await client.Datasets.ImportAsync(
            "messages",
            [table],
            new DatasetImportOptions(),
            cancellationToken: cancellationToken
        );

        List<double> first = [],
            changed = [],
            peer = [];
        var difference = 0L;
        var problem = await PythonPeer.FindProblemAsync(options, ["snorkel"], cancellationToken);
        for (var round = 0; round < options.Rounds; round++)
        {
            // A labeling of another name starts without cached votes.
            var name = $"round{round}";
            first.Add(await LabelAsync(client, name, isChanged: false, cancellationToken));
            var analysis = await client.Labelings.AnalyzeAsync(
                name,
                examples: 0,
                cancellationToken: cancellationToken
            );
            changed.Add(await LabelAsync(client, name, isChanged: true, cancellationToken));

            if (problem is not null)
                continue;

            var snorkel = await PythonPeer.RunAsync(
                options,
                "snorkel_speed.py",
                [table, rules],
                cancellationToken
            );
            peer.Add(snorkel.GetProperty("seconds").GetDouble());
            difference += Difference(analysis, snorkel);
        }

        return
        [
            BenchRow.Against(
                $"{rows:N0} rows, 20 functions",
                "s",
                first,
                peer,
                largerIsBetter: false,
                problem ?? "",
                limit: 0.2
            ),
            BenchRow.Against(
                "after a change to one function",
                "s",
                changed,
                peer,
                largerIsBetter: false,
                problem ?? "",
                limit: 0.04
            ),
            problem is null
                ? BenchRow.AtMost(Votes, "votes", difference, 0)
                : BenchRow.Skipped(Votes, problem),
        ];
    }

    private static long Difference(LabelingAnalysis ours, JsonElement snorkel) =>
        ours
            .Functions.Zip(snorkel.GetProperty("votes").EnumerateArray())
            .Sum(pair => Math.Abs(pair.First.Votes - pair.Second.GetInt64()));

    private static async Task<double> LabelAsync(
        OrleansMlClient client,
        string name,
        bool isChanged,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        await client.Labelings.SaveAsync(name, Document(isChanged), cancellationToken);
        var result = await client.Labelings.ApplyAsync(name, cancellationToken: cancellationToken);
        var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;

        var expected = isChanged ? 1 : result.Functions;
        return result.Computed.Count == expected
            ? seconds
            : throw new InvalidOperationException(
                $"Expected {expected} functions to be computed, got {result.Computed.Count}."
            );
    }

    private static string Document(bool isChanged)
    {
        var keywords = Enumerable
            .Range(0, KeywordFunctions)
            .Select(
                object (i) =>
                    new
                    {
                        name = $"words{i}",
                        vote = ClassOf(i),
                        keywords = new[] { Cue(i, 0), Cue(i, 1), Cue(i, 2) },
                    }
            );
        var patterns = Enumerable
            .Range(KeywordFunctions, RegexFunctions)
            .Select(
                object (i) =>
                    new
                    {
                        name = $"pattern{i}",
                        vote = ClassOf(i),
                        regex = $@"\bcue{i}[a-{(isChanged && i == KeywordFunctions ? 'b' : 'c')}]\b",
                    }
            );
        var lengths = Enumerable
            .Range(0, LengthFunctions)
            .Select(
                object (i) =>
                    new
                    {
                        name = $"short{i}",
                        vote = "ham",
                        sql = $"length(text) < {40 + (10 * i)}",
                    }
            );

        return JsonSerializer.Serialize(
            new
            {
                dataset = "messages",
                classes = new[] { ClassOf(0), ClassOf(1) },
                functions = keywords.Concat(patterns).Concat(lengths),
            }
        );
    }

    private static string ClassOf(int topic) => topic % 2 == 0 ? "ham" : "spam";

    private static string Cue(int topic, int variant) => $"cue{topic}{(char)('a' + variant)}";

    /// <summary>Generates messages of about 100 characters. A function's words are six times as frequent in its own class.</summary>
    private static IEnumerable<string> Messages(int rows)
    {
        var random = new Random(1);
        string[] vocabulary =
        [
            .. Enumerable
                .Range(0, 5_000)
                .Select(_ => random.GetString("abcdefghijklmnopqrstuvwxyz", random.Next(2, 9))),
        ];

        yield return "id,text";
        for (var row = 0; row < rows; row++)
        {
            var label = random.NextDouble() < 0.3 ? 1 : 0;
            string[] words =
            [
                .. random.GetItems(vocabulary, random.Next(4 + (4 * label), 24)),
                .. Enumerable
                    .Range(0, Topics)
                    .Where(topic => random.NextDouble() < (topic % 2 == label ? 0.18 : 0.03))
                    .Select(topic => Cue(topic, random.Next(3))),
            ];
            random.Shuffle(words);
            yield return $"{row},{string.Join(' ', words)}";
        }
    }
}
