using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Core.Inference;
using OrleansMl.Data;
using OrleansMl.Engines.Onnx;
using OrleansMl.Silo.Tests.Serving.Fuzzing;

namespace OrleansMl.Silo.Tests.Parsers;

/// <summary>Feeds generated inputs to our parsers, for scripts/fuzz. It limits and measures the whole process, so it needs its own.</summary>
internal sealed class ParserFuzz(ulong seed, string path)
{
    private const ulong HeapBytes = 512 << 20;
    private const long ProcessBytes = 1 << 30;
    private const long RuntimeBytes = 128 << 20;
    private const int MaxFailures = 10;
    private const double MutatedFraction = 0.25;

    private static readonly TimeSpan WatchPeriod = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan HangTime = TimeSpan.FromSeconds(20);

    private volatile Tuple<string, TimeSpan>? _running;

    /// <summary>Returns the exit code: 0, 1 if an input failed, or 2 if the parser is unknown.</summary>
    public static int Run(string[] args)
    {
        AppContext.SetData("GCHeapHardLimit", HeapBytes);
        GC.RefreshMemoryLimit();

        using var services = new ServiceCollection()
            .AddLogging()
            .AddOnnxEngine(options => options.MaxMemoryBytes = RuntimeBytes)
            .AddOrleansMlData()
            .BuildServiceProvider();
        var tables = services.GetRequiredService<ITableReader>();
        ParserTarget[] all =
        [
            new TemplateTarget(),
            new SqlTarget(),
            new OnnxTarget(
                services.GetRequiredService<IInferenceEngine>(),
                services.GetRequiredService<IScoreLayerReader>()
            ),
            new TokenizerTarget(),
            new TableTarget("svmlight", TableTarget.SvmLight, tables),
            new TableTarget("conll", TableTarget.Conll, tables),
        ];
        var chosen = args is [[not '-', ..] name, ..]
            ? Array.FindAll(all, target => target.Name == name)
            : all;
        if (chosen.Length == 0)
        {
            Say(
                $"Expected one of {string.Join(", ", all.Select(target => target.Name))}, got '{args[0]}'."
            );
            return 2;
        }

        var folder = Directory.CreateTempSubdirectory("oml-fuzz-");
        Say($"Inputs that fail or end the process stay in {folder}.");
        var fuzz = new ParserFuzz(
            Option("--seed", 20260101),
            Path.Combine(folder.FullName, "input")
        );
        using var watch = TimeProvider.System.CreateTimer(
            _ => fuzz.Watch(),
            null,
            WatchPeriod,
            WatchPeriod
        );
        if (
            chosen.Sum(target =>
                fuzz.CountFailures(target, Option("--from", 0), Option("--cases", 100_000))
            ) > 0
        )
            return 1;

        folder.Delete(recursive: true);
        return 0;

        ulong Option(string option, ulong otherwise) =>
            Array.IndexOf(args, option) is >= 0 and var at
                ? ulong.Parse(args[at + 1], CultureInfo.InvariantCulture)
                : otherwise;
    }

    private static void Say(string line) => System.Console.WriteLine(line);

    private static byte[] Generate(ParserTarget target, FuzzRandom random)
    {
        var input = target.Generate(random);
        if (!random.Chance(MutatedFraction))
            return input;

        var changed = input.ToList();
        for (var i = random.Next(3); i >= 0; i--)
            Mutations.Change(random, changed, input);
        return [.. changed];
    }

    private int CountFailures(ParserTarget target, ulong first, ulong cases)
    {
        var accepted = 0;
        var rejected = 0;
        var failures = 0;
        var slowest = TimeSpan.Zero;
        for (var number = first; number < first + cases && failures < MaxFailures; number++)
        {
            var random = new FuzzRandom(seed, number);
            var input = Generate(target, random);

            // Some file systems flush a file that is overwritten.
            File.Delete(path);
            File.WriteAllBytes(path, input);

            var label = $"{target.Name} --seed {seed} --from {number} --cases 1";
            var started = Environment.CpuUsage.TotalTime;
            _running = new(label, started);
            string? problem = null;
            try
            {
                target.Run(input, path, random);
                accepted++;
            }
            catch (InvalidInputException)
            {
                rejected++;
            }
            catch (Exception error)
            {
                problem = error.ToString();
            }

            var spent = Environment.CpuUsage.TotalTime - started;
            slowest = spent > slowest ? spent : slowest;
            if (problem is null && spent <= target.TimeLimit)
                continue;

            failures++;
            File.Copy(path, $"{path}-{target.Name}-{number}");
            Say($"FAILED {label}: {problem ?? $"it took {spent.TotalSeconds:F1} CPU seconds"}");
        }

        Say(
            $"{target.Name}: {accepted} accepted, {rejected} rejected, {failures} failed; the slowest took {slowest.TotalSeconds:F2} CPU seconds"
        );
        return failures;
    }

    /// <summary>Ends the process if an input hangs or takes too much native memory.</summary>
    private void Watch()
    {
        if (_running is not var (label, started))
            return;

        var spent = Environment.CpuUsage.TotalTime - started;
        var bytes = Environment.WorkingSet;
        if (spent <= HangTime && bytes <= ProcessBytes)
            return;

        Say(
            $"FAILED {label}: stopped after {spent.TotalSeconds:F1} CPU seconds, with {bytes >> 20} MiB"
        );
        Environment.Exit(1);
    }
}
