using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Updates.Values;

namespace OrleansMl.Engines.Torch.Datasets.Text;

/// <summary>Spells the strings of training rows as serving does: inputs as the graph receives them, and labels as their classes.</summary>
internal sealed class RowSpelling
{
    private readonly List<(int Column, Func<string, string> Spell)> _columns = [];

    /// <summary>Prepares for batches with the plan's inputs, followed by <see cref="TableFiller.TargetColumns"/>.</summary>
    public RowSpelling(ModelPlan plan)
    {
        foreach (var (column, input) in plan.Inputs.Index())
        {
            if (input.Transform is CategoryTransform or TextTransform or TagsTransform)
                _columns.Add((column, new ModelInput(PlanSignature.Served(input)).Spell));
        }

        var targets = TableFiller.TargetColumns(plan);
        foreach (var head in plan.Predicting().Where(head => head.Classes.Count > 0))
        {
            var classes = Vocabulary.Of(head.Classes);
            _columns.Add(
                (plan.Inputs.Count + targets.IndexOf(head.Column), label =>
                    classes.Find(label) ?? label
                )
            );
        }
    }

    /// <summary>Copies a column before it changes it, because other readers may share its array.</summary>
    public DatasetBatch Apply(DatasetBatch batch)
    {
        var columns = batch.Columns.ToArray();
        foreach (var (column, spell) in _columns)
        {
            if (columns[column].Texts is not { } texts)
                continue;

            string?[]? copy = null;
            for (var row = 0; row < batch.Rows; row++)
            {
                if (texts[row] is { } text && spell(text) is var spelled && spelled != text)
                    (copy ??= [.. texts])[row] = spelled;
            }

            if (copy is not null)
                columns[column] = new ColumnBatch { Texts = copy };
        }

        return batch with
        {
            Columns = columns,
        };
    }
}
