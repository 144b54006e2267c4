using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Jobs;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Tests.Screening;

public sealed class ScreeningTests : IDisposable
{
    private const int Side = 14;

    private readonly TrainingBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_backdoor_is_found_with_its_pixels_and_clean_images_raise_no_alarm(bool isPoisoned)
    {
        var random = new SplitMix64(1);
        var dataset = new MemoryDataset(train: 1_200, test: 300);
        var poisoned = Enumerable
            .Range(0, dataset.Rows)
            .Where(row => isPoisoned && row % 49 == 0)
            .ToHashSet();
        dataset
            .Image("image", Side, Side, 1, Draw)
            .Integer("label", row => poisoned.Contains(row) ? 2 : row % 5);

        var (result, _) = Screen(dataset);

        var flagged = result.Top.Where(row => row.Reason is SuspectReason.Backdoor);
        Assert.Subset(flagged.Select(row => (int)row.Row).ToHashSet(), poisoned);
        Assert.InRange(result.Poisoned, poisoned.Count, 1.2 * poisoned.Count);
        TriggerPixel[] trigger =
        [
            new(6, 6, 0, 251),
            new(6, 7, 0, 251),
            new(7, 6, 0, 251),
            new(7, 7, 0, 251),
        ];
        Assert.Equal(
            isPoisoned ? trigger : [],
            result.Backdoors.SelectMany(backdoor => backdoor.Pixels)
        );
        Assert.Equal(0, result.Mislabeled);

        // Each class is a bright horizontal band on noise.
        byte[] Draw(int row)
        {
            byte[] pixels =
            [
                .. Enumerable
                    .Range(0, Side * Side)
                    .Select(i =>
                        (byte)(random.NextBelow(128) + (i / Side / 3 == row % 5 ? 128 : 0))
                    ),
            ];
            foreach (var i in poisoned.Contains(row) ? (int[])[90, 91, 104, 105] : [])
                pixels[i] = 251;
            return pixels;
        }
    }

    [Fact]
    public void Wrong_labels_are_flagged_by_row_number_and_only_training_rows_are_removed()
    {
        string[] classes = ["=a", "b", "c"];
        var random = new SplitMix64(2);
        var dataset = new MemoryDataset(train: 240, validation: 30, test: 30);
        int[] wrong = [.. Enumerable.Range(0, dataset.Rows).Where(row => row % 20 == 11)];
        dataset
            .Number("size", row => (row % 3) + (0.8 * random.NextDouble()))
            .Text("note", row =>
                $"order {row} is about topic{(random.NextDouble() < 0.7 ? row % 3 : 9)} again"
            )
            .Text("label", row =>
                row == 5 ? null : classes[(row + (wrong.Contains(row) ? 1 : 0)) % 3]
            );

        var (result, folder) = Screen(dataset);

        var first = result.Top.Take(wrong.Length).ToList();
        Assert.Equal(wrong, first.Select(row => (int)row.Row).Order());
        Assert.All(first, row =>
            Assert.Equal(
                (classes[row.Row % 3], SuspectReason.Mislabeled),
                (row.SuggestedLabel, row.Reason!.Value)
            )
        );
        Assert.InRange(result.Mislabeled, wrong.Length, 2 * wrong.Length);
        var flagged = result.Top.Take(result.Mislabeled).ToList();
        Assert.Equal(flagged[^1].Score, result.Threshold!.Value, 1e-3);
        Assert.Equal(
            flagged[^1].Score < 0.5,
            result.Notes.Any(note => note.Contains("--min-score 0.5"))
        );
        Assert.Contains("1 row has no label and was not ranked.", result.Notes);

        var removed = JsonSerializer.Deserialize<int[]>(
            File.ReadAllText(Path.Combine(folder, ScreeningJob.RemovedFile))
        )!;
        Assert.Equal(wrong.Where(row => row < 240), removed.Intersect(wrong).Order());
        Assert.Contains(
            "\n11,train,\"'=a\",c,",
            File.ReadAllText(Path.Combine(folder, ScreeningResult.RowsFile))
        );
    }

    private (ScreeningResult Result, string Folder) Screen(MemoryDataset dataset)
    {
        using var observer = new RecordingObserver();
        var job = new RowScreeningJob
        {
            Request = new ScreeningJob(dataset.Manifest.Id, "label", [], null),
            Dataset = dataset.Manifest,
            ShardPaths = _bench.Job(dataset, "").ShardPaths,
            ScratchDirectory = _bench.NewPath(),
        };
        var outcome = new RowScreeningRunner(dataset, TimeProvider.System).Run(job, observer);
        Assert.True(observer.Progress[^1] is { Step: > 0 } last && last.Step == last.TotalSteps);
        return (outcome.Result, job.ScratchDirectory);
    }
}
