using OrleansMl.Core.Datasets;
using OrleansMl.Labeling.Documents;

namespace OrleansMl.Labeling.Votes;

/// <summary>Decides each row's label: a person's label if there is one, else the label model's probabilities.</summary>
public sealed class RowLabels
{
    private readonly IReadOnlyList<string> _classes;
    private readonly short[] _human;
    private readonly float[] _probabilities;
    private readonly short[] _labels;

    /// <summary>Labels all rows.</summary>
    /// <param name="classes">The class names.</param>
    /// <param name="human">Each row's label from people, or -1.</param>
    /// <param name="votes">The votes of each function.</param>
    /// <param name="probabilities">The label model's probabilities, row by row; empty if there are no functions.</param>
    /// <param name="unlabeled">The treatment of rows with neither a vote nor a label from people.</param>
    public RowLabels(
        IReadOnlyList<string> classes,
        short[] human,
        IEnumerable<short[]> votes,
        float[] probabilities,
        UnlabeledRows unlabeled
    )
    {
        _classes = classes;
        _human = human;
        _probabilities = probabilities;
        Unlabeled = unlabeled;

        var isCovered = new bool[human.Length];
        foreach (var column in votes)
        {
            for (var row = 0; row < column.Length; row++)
                isCovered[row] |= column[row] >= 0;
        }

        _labels = [.. human];
        var counts = new long[classes.Count];
        for (var row = 0; row < human.Length; row++)
        {
            if (human[row] >= 0)
                HumanRows++;
            else if (isCovered[row])
                FunctionRows++;

            if (human[row] < 0 && (isCovered[row] || unlabeled is UnlabeledRows.Prior))
                _labels[row] = MostProbable(row);
            if (_labels[row] >= 0)
                counts[_labels[row]]++;
            if (human[row] < 0 && !isCovered[row] && _labels[row] >= 0)
                UncoveredLabel ??= (classes[_labels[row]], ProbabilityOf(row, _labels[row]));
        }

        UncoveredRows = human.Length - HumanRows - FunctionRows;
        Counts = classes.Zip(counts).ToDictionary();
    }

    /// <summary>The treatment of the <see cref="UncoveredRows"/>.</summary>
    public UnlabeledRows Unlabeled { get; }

    /// <summary>The rows with a label from people.</summary>
    public long HumanRows { get; }

    /// <summary>The other rows with a vote.</summary>
    public long FunctionRows { get; }

    /// <summary>The rows with neither.</summary>
    public long UncoveredRows { get; }

    /// <summary>The label that all <see cref="UncoveredRows"/> got, with its probability; null if they got none.</summary>
    public (string Class, double Probability)? UncoveredLabel { get; }

    /// <summary>The number of labeled rows by class.</summary>
    public IReadOnlyDictionary<string, long> Counts { get; }

    /// <summary>Checks whether the labeled dataset contains a row.</summary>
    public bool IsKept(int row) => IsLabeled(row) || Unlabeled is UnlabeledRows.Keep;

    /// <summary>Returns the values of <see cref="LabelingColumns.Added"/> for some rows.</summary>
    public IReadOnlyList<ColumnBatch> ToColumns(int[] rows)
    {
        var labels = new string?[rows.Length];
        var sources = new string?[rows.Length];
        double[][] probabilities = [.. _classes.Select(_ => new double[rows.Length])];
        for (var i = 0; i < rows.Length; i++)
        {
            var row = rows[i];
            for (var c = 0; c < probabilities.Length; c++)
                probabilities[c][i] = ProbabilityOf(row, c);

            if (!IsLabeled(row))
                continue;

            labels[i] = _classes[_labels[row]];
            sources[i] =
                _human[row] >= 0 ? ProbabilisticLabels.Human : ProbabilisticLabels.Functions;
        }

        return
        [
            new() { Texts = labels },
            .. probabilities.Select(values => new ColumnBatch { Numbers = values }),
            new() { Texts = sources },
        ];
    }

    private bool IsLabeled(int row) => _labels[row] >= 0;

    private double ProbabilityOf(int row, int label)
    {
        if (_human[row] >= 0)
            return _human[row] == label ? 1 : 0;

        // Rounding hides the digits that a conversion from single precision would invent.
        return IsLabeled(row)
            ? Math.Round(_probabilities[(row * _classes.Count) + label] * 1e7d) / 1e7d
            : double.NaN;
    }

    private short MostProbable(int row)
    {
        var probabilities = _probabilities.AsSpan(row * _classes.Count, _classes.Count);
        short best = 0;
        for (short i = 1; i < probabilities.Length; i++)
        {
            if (probabilities[i] > probabilities[best])
                best = i;
        }
        return best;
    }
}
