using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch;

namespace OrleansMl.Benchmarks.Overhead;

/// <summary>Trains on a <see cref="SortedTable"/> in a process of its own. Arguments: the model, the rows, the memory limit in bytes.</summary>
internal static class StreamingChild
{
    public const string Name = "streaming";

    private static readonly Dictionary<string, string> Models = new()
    {
        ["network"] =
            "combiner: { type: concat, hidden: [32] }\ntrainer: { epochs: 1, batch_size: 256, optimizer: { type: adam } }",
        ["linear"] = "trainer: { optimizer: { type: newton } }",
        ["trees"] = "model_type: trees\ntrees: { num_iterations: 5 }",
    };

    private static double CpuSeconds => Environment.CpuUsage.TotalTime.TotalSeconds;

    public static int Run(string[] args)
    {
        var table = new SortedTable(long.Parse(args[1], CultureInfo.InvariantCulture));
        var scratch = Directory.CreateTempSubdirectory("oml-bench-");
        try
        {
            var job = new TrainingJob
            {
                Config = $$"""
                    model: sorted
                    dataset: sorted
                    input_features: all
                    output_features: [{ name: label, type: binary }]
                    {{Models[args[0]]}}
                    """,
                Dataset = table.Manifest,
                ShardPaths = ["generated"],
                ScratchDirectory = scratch.FullName,
                Device = "cpu:0",
                MemoryLimitBytes = long.Parse(args[2], CultureInfo.InvariantCulture),
            };
            Console.WriteLine(JsonSerializer.Serialize(Measure(table, job)));
            return 0;
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    private static StreamingResult Measure(SortedTable table, TrainingJob job)
    {
        var (start, steps) = (CpuSeconds, new StepTimer());
        var outcome = new TorchTrainingEngine(table, TimeProvider.System).Train(job, steps);

        var test = outcome.Evaluations.Single(evaluation => evaluation.Split == "test");
        using var process = Process.GetCurrentProcess();
        return new StreamingResult(
            outcome.Notes.Any(note =>
                note.Contains("streamed from disk", StringComparison.Ordinal)
            ),
            CpuSeconds - start,
            steps.Seconds,
            process.PeakWorkingSet64 / (double)(1 << 20),
            test.Metrics["accuracy"],
            test.Examples
        );
    }

    private sealed class StepTimer : ITrainingObserver
    {
        private double? _start;
        private long _step;

        public double Seconds { get; private set; }

        public CancellationToken Stop => CancellationToken.None;

        public bool HandOverRequested => false;

        public void OnProgress(TrainingProgress progress, IReadOnlyList<MetricPoint> points)
        {
            _start ??= CpuSeconds;
            if (progress.Step > _step)
                (_step, Seconds) = (progress.Step, CpuSeconds - _start.Value);
        }

        public void OnCheckpoint(string path, long step) => File.Delete(path);
    }
}
