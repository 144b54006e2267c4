namespace OrleansMl.Labeling.Models;

/// <summary>Encodes votes as indicator features: one for each function and class that the function ever votes for.</summary>
internal sealed class VoteFeatures
{
    private readonly int[][] _index;

    public VoteFeatures(VoteMatrix votes)
    {
        Votes = votes;
        _index = new int[votes.Columns.Count][];
        Coverage = new double[votes.Columns.Count];
        var features = new List<(int Function, int Class, double Rate)>();
        for (var function = 0; function < _index.Length; function++)
        {
            var counts = new int[votes.Classes + 1];
            foreach (var vote in votes.Columns[function])
                counts[vote + 1]++;

            _index[function] = new int[votes.Classes];
            for (var k = 0; k < votes.Classes; k++)
            {
                if (counts[k + 1] == 0)
                    continue;
                var rate = (double)counts[k + 1] / votes.Rows;
                _index[function][k] = features.Count;
                Coverage[function] += rate;
                features.Add((function, k, rate));
            }
        }
        All = [.. features];
    }

    public VoteMatrix Votes { get; }

    public int Classes => Votes.Classes;

    public int Functions => _index.Length;

    public int Count => All.Length;

    /// <summary>Each feature, with the fraction of rows that have it.</summary>
    public (int Function, int Class, double Rate)[] All { get; }

    /// <summary>The fraction of rows that each function votes on.</summary>
    public double[] Coverage { get; }

    public int IndexOf(int function, short vote) => _index[function][vote];

    /// <summary>Returns the features of each given row.</summary>
    public int[][] Encode(IEnumerable<int> rows)
    {
        var columns = Votes.Columns.ToArray();
        var buffer = new int[Functions];
        return [.. rows.Select(EncodeRow)];

        int[] EncodeRow(int row)
        {
            var count = 0;
            for (var function = 0; function < columns.Length; function++)
            {
                if (columns[function][row] is >= 0 and var vote)
                    buffer[count++] = _index[function][vote];
            }
            return buffer[..count];
        }
    }
}
