using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>
/// Estimates how many rows are equal by chance from their neighbors: the rows that differ in only one column, or in one column and those
/// that depend on it. Chance produces neighbors along with equal rows, however the other columns are correlated. Copying produces none.
/// </summary>
internal sealed class NeighborEvidence
{
    /// <summary>Rows count at most this often, so that a few frequent ones do not decide for all.</summary>
    private const int MaxCount = 4;

    /// <summary>Limits the effect of a single neighbor in an almost constant column.</summary>
    private const double MaxOdds = 100;

    /// <summary>A value is common if this many other distinct rows have it.</summary>
    private const int MinOthersOfCommonValue = 4;

    /// <summary>With at most this many values, even one that a single distinct row has can recur by chance.</summary>
    private const int FewValues = 10;

    /// <summary>
    /// The extra weight of neighbors that share an entity, such as a product with its attributes. An entity can have nearly the same
    /// outcome every time, and then has few neighbors.
    /// </summary>
    private const double EntityBonus = 7;

    /// <summary>The fraction of a grouping's groups that one of its columns must distinguish to name an entity.</summary>
    private static readonly Ramp NamesEntity = new(0.5, 1);

    private readonly IReadOnlyList<ValueRole> _roles;
    private readonly List<ulong[]> _cells;
    private readonly RowGrouping[] _columns;
    private readonly ulong[] _rowKeys;
    private readonly double[] _rows;
    private readonly double[] _cappedRows;
    private readonly HashSet<(int Column, ulong Value)> _commonValues = [];

    // Rows with a rare value are judged apart from the others, because a table can have copies in one part and chance in another.
    private readonly int[] _strata;
    private readonly double[] _equalPairs = [1, 1];
    private readonly double[] _chancePairs = [0, 0];

    /// <param name="counts">How often each distinct row occurs.</param>
    public NeighborEvidence(DistinctRows sample, long[] counts, IReadOnlyList<ValueRole> roles)
    {
        _roles = roles;
        _cells = sample.Cells;
        _rows = [.. counts.Zip(sample.Weights, (count, weight) => count * weight)];
        _cappedRows =
        [
            .. counts.Zip(sample.Weights, (count, weight) => Math.Min(count, MaxCount) * weight),
        ];
        int[] all = [.. Enumerable.Range(0, roles.Count)];
        _rowKeys = KeysOf(all);
        _columns = [.. all.Select(column => new RowGrouping(KeysOf([column])))];
        ExpectedRepeats = new double[counts.Length];

        FindCommonValues();
        _strata = [.. _cells.Select(StratumOf)];
        for (var row = 0; row < counts.Length; row++)
            _equalPairs[_strata[row]] += _cappedRows[row] * (Math.Min(counts[row], MaxCount) - 1);

        int[] varying = [.. all.Where(column => _columns[column].Groups > 1)];
        foreach (var column in varying.Where(column => _columns[column].Groups < counts.Length))
        {
            CountNeighbors(column, [column]);
            var dependent = Array.FindAll(varying, other =>
                _columns[column].Determines(_columns[other])
            );
            if (dependent.Length > 1)
                CountNeighbors(column, dependent);
        }
    }

    /// <summary>For each distinct row, the number of equal rows that its own neighbors predict.</summary>
    public double[] ExpectedRepeats { get; }

    /// <summary>Returns the fraction of equal pairs that chance explains among rows like this one. It can exceed 1.</summary>
    public double ExplainedFraction(ulong[] cells) => ExplainedIn(StratumOf(cells));

    /// <summary>Returns the same for a row of the sample.</summary>
    public double ExplainedFraction(int row) => ExplainedIn(_strata[row]);

    /// <summary>Returns a column's collision entropy.</summary>
    public double BitsOf(int column) => -Math.Log2(_columns[column].MatchProbability(_cappedRows));

    private double ExplainedIn(int stratum) => _chancePairs[stratum] / _equalPairs[stratum];

    private int StratumOf(ulong[] cells) => cells.Index().All(_commonValues.Contains) ? 1 : 0;

    // A sum, so that the key of the remaining columns is a difference.
    private ulong[] KeysOf(int[] columns)
    {
        var keys = new ulong[_cells.Count];
        for (var row = 0; row < keys.Length; row++)
        {
            foreach (var column in columns)
                keys[row] = unchecked(
                    keys[row] + SplitMix64.Hash(_cells[row][column] + (ulong)column)
                );
        }
        return keys;
    }

    private void FindCommonValues()
    {
        double[] ones = [.. Enumerable.Repeat(1.0, _cells.Count)];
        for (var column = 0; column < _columns.Length; column++)
        {
            var others = _columns[column].SumOthers(ones);
            for (var row = 0; row < others.Length; row++)
            {
                if (others[row] >= MinOthersOfCommonValue || _columns[column].Groups <= FewValues)
                    _commonValues.Add((column, _cells[row][column]));
            }
        }
    }

    /// <param name="differing">The column, and perhaps those that depend on it.</param>
    private void CountNeighbors(int column, int[] differing)
    {
        var rest = new RowGrouping([
            .. _rowKeys.Zip(KeysOf(differing), (all, part) => unchecked(all - part)),
        ]);
        if (rest.Groups == _cells.Count)
            return;

        var values = _columns[column];
        var match = values.MatchProbability(_cappedRows);
        var total = _cappedRows.Sum();
        var sameValue = values.SumOthers(_cappedRows);
        var neighbors = rest.SumOthers(_rows);
        var cappedNeighbors = rest.SumOthers(_cappedRows);
        var pairs = new double[_chancePairs.Length];
        for (var row = 0; row < _cells.Count; row++)
        {
            var odds = OddsOf(sameValue[row] / (total - _cappedRows[row]));
            pairs[_strata[row]] += _cappedRows[row] * cappedNeighbors[row] * odds;

            // The column's odds, so that the rows of a rare class are treated like their neighbors.
            if (sameValue[row] > 0 || values.Groups <= FewValues)
                ExpectedRepeats[row] = Math.Max(
                    ExpectedRepeats[row],
                    neighbors[row] * OddsOf(match)
                );
        }

        var weight = WeightOf(rest, differing);
        for (var stratum = 0; stratum < pairs.Length; stratum++)
            _chancePairs[stratum] = Math.Max(_chancePairs[stratum], weight * pairs[stratum]);
    }

    private static double OddsOf(double probability) =>
        probability >= 1 ? MaxOdds : Math.Min(MaxOdds, probability / (1 - probability));

    private double WeightOf(RowGrouping rest, int[] differing)
    {
        var entities = Enumerable
            .Range(0, _columns.Length)
            .Except(differing)
            .Where(column => _roles[column] is not ValueRole.Content)
            .Select(column => (double)_columns[column].Groups)
            .DefaultIfEmpty()
            .Max();
        var purity = (double)rest.Groups / _cells.Count;
        return 1 + (EntityBonus * NamesEntity.At(entities / rest.Groups) * purity);
    }
}
