using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Chooses how many old rows a run on new rows replays. An update chooses its rows when it reads them.</summary>
internal static class ReplayDefaults
{
    /// <summary>By default, as many old rows are replayed as there are new ones, within these bounds.</summary>
    private const int MinReplay = 5_000;

    private const int MaxReplay = 100_000;

    /// <summary>Replays old rows with the new ones, unless another setting prevents forgetting.</summary>
    public static (TrainingConfig Config, List<ChosenKey> Chosen) Replay(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart start
    )
    {
        if (config is not { Replay: null, Consolidation: 0, Distillation: 0, IsUpdate: false })
            return (config, []);
        var rows = (int)Math.Clamp(NewTrainingRows(dataset, start), MinReplay, MaxReplay);
        return (
            config with
            {
                Replay = rows,
            },
            [new ChosenKey("replay", rows.ToString(CultureInfo.InvariantCulture))]
        );
    }

    /// <summary>Estimates the new and old rows that a run on new rows trains on.</summary>
    public static long RowsOfIncrement(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart start
    ) => NewTrainingRows(dataset, start) + (config.Replay ?? (config.IsUpdate ? MinReplay : 0));

    /// <summary>Estimates the training rows that a dataset gained since a version was trained.</summary>
    public static long NewTrainingRows(DatasetManifest dataset, ModelStart start) =>
        (long)(
            start.NewRowsOf(dataset)
            * ((double)DatasetSizes.RowsOf(dataset, "train") / Math.Max(1, dataset.Rows))
        );
}
