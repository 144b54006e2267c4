using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Engines.Torch.Datasets.Text;

/// <summary>Completes a plan with the inverse document frequencies of its TF-IDF inputs, which a dataset's statistics do not hold.</summary>
internal static class DocumentFrequencies
{
    /// <summary>Counts them in the training rows. Every attempt and every slot of a run gets the same values.</summary>
    public static TrainingPlan Fit(
        TrainingPlan plan,
        IDatasetReader reader,
        AttemptInput job,
        WorkerPulse pulse
    )
    {
        // The frequencies are stored in the model, and no privacy guarantee would cover them.
        if (plan.Privacy is not null)
            return plan;

        Dictionary<(string, TextTransform), float[]> fitted = [];
        return Complete(
            plan,
            (input, text) =>
            {
                if (!fitted.TryGetValue((input.Column, text), out var idf))
                    fitted[(input.Column, text)] = idf = Count(
                        text,
                        input.Column,
                        reader,
                        job,
                        pulse
                    );
                return idf;
            }
        );
    }

    /// <summary>Takes them from a model that was trained with this plan. An ensemble's file has no plan, so its terms get equal weights.</summary>
    public static TrainingPlan Copy(TrainingPlan plan, string onnxPath) =>
        Complete(
            plan,
            (input, text) =>
            {
                using var onnx = File.OpenRead(onnxPath);
                var trained = PlanFile
                    .Find(onnx)
                    ?.Inputs.FirstOrDefault(each => each.Name == input.Name);
                return trained?.Transform is TextTransform same && same.HasSameFeatures(text)
                    ? same.Idf
                    : null;
            }
        );

    private static TrainingPlan Complete(
        TrainingPlan plan,
        Func<InputPlan, TextTransform, IReadOnlyList<float>?> idfOf
    )
    {
        var inputs = plan
            .Model.Inputs.Select(input =>
                input.Transform is TextTransform { IsTfIdf: true, Idf: null } text
                    ? input with
                    {
                        Transform = text with { Idf = idfOf(input, text) },
                    }
                    : input
            )
            .ToList();
        return plan with
        {
            Model = inputs.SequenceEqual(plan.Model.Inputs)
                ? plan.Model
                : plan.Model with
                {
                    Inputs = inputs,
                },
            Members =
            [
                .. plan.Members.Select(member =>
                    member with
                    {
                        Plan = Complete(member.Plan, idfOf),
                    }
                ),
            ],
        };
    }

    private static float[] Count(
        TextTransform text,
        string column,
        IDatasetReader reader,
        AttemptInput job,
        WorkerPulse pulse
    )
    {
        var (rows, frequencies, counts) = (0L, new long[text.Width], new float[text.Width]);
        foreach (
            var batch in job.ShardPaths.SelectMany(path =>
                reader.ReadShard(path, job.Dataset.Schema, [column])
            )
        )
        {
            pulse.Beat();
            foreach (var row in batch.RowsOf("train"))
            {
                rows++;
                foreach (var bucket in text.Count(batch.Columns[0].Texts![row], counts))
                    frequencies[bucket]++;
            }
        }

        // Smoothed as in scikit-learn, and rounded to keep the plan's JSON short.
        return Array.ConvertAll(
            frequencies,
            frequency => (float)Math.Round(1 + Math.Log((1.0 + rows) / (1 + frequency)), 3)
        );
    }
}
