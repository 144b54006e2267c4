using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>Reads the dataset once to sample its training rows and to count the rows that occur more than once.</summary>
internal static class TrainingRowScan
{
    private const int MaxDistinctRows = 200_000;

    public static (RowSample Sample, DuplicateCounter<ulong> Occurrences) Run(
        CheckedData data,
        BiasedSplitCheck bias
    )
    {
        DatasetColumn[] compared = [.. OverlapCheck.ComparedColumns(data)];
        DatasetColumn[] columns =
        [
            .. compared
                .Append(data.Group)
                .OfType<DatasetColumn>()
                .DistinctBy(column => column.Name),
        ];
        var rates = new SamplingRates(data, columns);

        var sample = new RowSample(columns);
        var occurrences = new DuplicateCounter<ulong>(MaxDistinctRows);
        var random = new SplitMix64(0);
        foreach (var batch in data.Read(columns))
        {
            var inputHashes = Hash(batch, 0, data.Inputs.Count, new ulong[batch.Rows]);
            var rowHashes = Hash(batch, data.Inputs.Count, compared.Length, [.. inputHashes]);
            for (var row = 0; row < batch.Rows; row++)
            {
                bias.Add(inputHashes[row], rowHashes[row], batch.Splits[row]);
                if (data.IsHeldOut(batch.Splits[row]))
                {
                    occurrences.AddOther(rowHashes[row]);
                    continue;
                }
                occurrences.Add(rowHashes[row]);

                var rate = rates.Of(batch, row);
                if (random.NextDouble() < rate)
                    sample.Add(batch, row, 1 / rate, inputHashes[row]);
            }
        }
        return (sample, occurrences);
    }

    public static ulong[] Hash(DatasetBatch batch, int firstColumn, int endColumn, ulong[] hashes)
    {
        for (var column = firstColumn; column < endColumn; column++)
        {
            for (var row = 0; row < batch.Rows; row++)
                hashes[row] = CellCodes.Combine(
                    hashes[row],
                    CellCodes.Read(batch.Columns[column], row, batch.Rows)
                );
        }
        return hashes;
    }

    /// <summary>Half of a sample is drawn uniformly and half equally from each class, so that rare classes are well represented.</summary>
    private sealed class SamplingRates
    {
        private readonly int[] _places;
        private readonly Dictionary<(int Target, double Class), long> _classRows = [];
        private readonly int _size;
        private readonly long _rows;

        public SamplingRates(CheckedData data, DatasetColumn[] columns)
        {
            DatasetColumn[] labels =
            [
                .. data
                    .Targets.Where(target => target is { Type: not FeatureType.Number, Tag: null })
                    .Select(target => data.Column(target.Column)),
            ];
            _places = [.. labels.Select(label => Array.IndexOf(columns, label))];
            _size = data.SampleRows(data.Inputs);

            // Without class labels, any one column tells the number of rows.
            foreach (var batch in data.Read(labels.Length > 0 ? labels : columns[^1..]))
            {
                for (var row = 0; row < batch.Rows; row++)
                {
                    if (data.IsHeldOut(batch.Splits[row]))
                        continue;

                    _rows++;
                    for (var i = 0; i < labels.Length; i++)
                    {
                        var label = (i, CellCodes.Read(batch.Columns[i], row, batch.Rows));
                        _classRows[label] = _classRows.GetValueOrDefault(label) + 1;
                    }
                }
            }
        }

        /// <summary>Returns the probability with which a training row is sampled.</summary>
        public double Of(DatasetBatch batch, int row)
        {
            if (_rows <= _size || _places.Length == 0)
                return Math.Min(1, (double)_size / _rows);

            var smallest = _rows;
            for (var i = 0; i < _places.Length; i++)
                smallest = Math.Min(
                    smallest,
                    _classRows[(i, CellCodes.Read(batch.Columns[_places[i]], row, batch.Rows))]
                );
            return Math.Min(1, _size / 2.0 * ((1.0 / _rows) + (1.0 / _classRows.Count / smallest)));
        }
    }
}
