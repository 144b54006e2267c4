using OrleansMl.Core.Datasets;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Architectures.Text;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Engines.Torch.Datasets.Text;

/// <summary>Supplies the planner with the counts of categories, tags and terms that a dataset's statistics do not hold.</summary>
internal static class TrainingVocabularies
{
    /// <summary>Counts them in the training rows. Every attempt and every slot of a run gets the same values.</summary>
    public static TrainingConfig Fit(
        TrainingConfig config,
        IDatasetReader reader,
        TrainingJob job,
        WorkerPulse pulse,
        Func<string, PreparationProgress> startProgress
    )
    {
        // The frequencies are stored in the model, and no privacy guarantee would cover them.
        if (config.Privacy is not null)
            return config;

        Dictionary<(string, TextTransform), TextTransform> fitted = [];
        Dictionary<ValueCounter, IReadOnlyDictionary<string, long>> counted = [];
        return config with
        {
            CountValues = counter =>
            {
                if (!counted.ContainsKey(counter))
                    counted[counter] = counter.Count(() =>
                        Read(
                            counter.Column,
                            reader,
                            job,
                            pulse,
                            startProgress($"counting the values of '{counter.Column}'"),
                            counter
                        )
                    );
                return counted[counter];
            },
            FitText = (input, text) =>
            {
                var transform = fitted.GetValueOrDefault((input.Column, text))
                    ?? TermFrequencies.Fit(
                        text,
                        Read(
                            input.Column,
                            reader,
                            job,
                            pulse,
                            startProgress($"counting the terms of '{input.Column}'")
                        )
                    );
                fitted[(input.Column, text)] = transform;
                return transform;
            },
        };
    }

    /// <summary>Counts the values of a report's rows, and takes the terms from a model that was trained with this configuration. An ensemble's file has no plan, so its terms are hashed and get equal weights.</summary>
    public static TrainingConfig Copy(TrainingConfig config, string onnxPath, ReportRows rows) =>
        config with
        {
            CountValues = counter =>
            {
                var column = rows.IndexOf(counter.Column);
                return counter.Count(() =>
                    Enumerable
                        .Range(0, rows.Count)
                        .Select(row =>
                            CategoryText.Of(rows.Schema[column], rows.Columns[column], row)
                        )
                );
            },
            FitText = (input, text) =>
            {
                using var onnx = File.OpenRead(onnxPath);
                var trained = PlanFile
                    .Find(onnx)
                    ?.Inputs.FirstOrDefault(each => each.Name == input.Name);
                return trained?.Transform is TextTransform same && same.HasSameFeatures(text)
                    ? same
                    : text;
            },
        };

    private static IEnumerable<string?> Read(
        string column,
        IDatasetReader reader,
        TrainingJob job,
        WorkerPulse pulse,
        PreparationProgress progress,
        ValueCounter? counter = null
    )
    {
        var source = job.Dataset.Schema.First(each => each.Name == column);
        var lastSplit = counter switch
        {
            { IncludesAllSplits: true } => DatasetSplits.Test,
            { IncludesValidation: true } => DatasetSplits.Validation,
            _ => DatasetSplits.Train,
        };
        var position = 0L;
        foreach (var batch in job.ReadRowsSince(reader, [column], counter?.Since))
        {
            pulse.Beat();

            foreach (
                var row in Enumerable
                    .Range(0, batch.Rows)
                    .Where(row => batch.Splits[row] <= lastSplit)
            )
            {
                progress.Report(position + row);
                yield return CategoryText.Of(source, batch.Columns[0], row);
            }
            position += batch.Rows;
        }
        progress.End();
    }
}
