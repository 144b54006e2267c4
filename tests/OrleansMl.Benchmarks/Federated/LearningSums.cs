using System.Globalization;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Rounds.FixedPoint;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Adds a round's updates up as a leaf of the cluster does.</summary>
internal sealed class LearningSums : IDisposable
{
    private readonly UpdateLayout _layout;
    private readonly IServerStrategy _strategy;
    private readonly FixedPointSum[] _sums;
    private int _updates;
    private Int128 _a;
    private Int128 _b;

    public LearningSums(UpdateLayout layout, IServerStrategy strategy, int updates)
    {
        (_layout, _strategy) = (layout, strategy);
        Bits = FixedPointScale.Bits(strategy.MaxCoefficient, FixedPointScale.UsualValue, updates);
        _sums =
        [
            .. Enumerable.Range(0, strategy.Sums).Select(_ => new FixedPointSum(layout.Elements)),
        ];
    }

    /// <summary>The fixed-point scale, in bits.</summary>
    public int Bits { get; }

    /// <param name="update">The file that a device sends.</param>
    /// <param name="staleness">Rounds that ended since the device began.</param>
    /// <returns>Its change, as a robust rule reads it.</returns>
    public float[] Add(byte[] update, int staleness)
    {
        using var file = UpdateFile.Open(update, _layout, Float32Codec.Instance, _strategy.Sums);
        var weight = _strategy.Weigh(
            new UpdateMetadata
            {
                Examples = long.Parse(file.Metadata["examples"], CultureInfo.InvariantCulture),
                Steps = int.Parse(file.Metadata["steps"], CultureInfo.InvariantCulture),
            },
            staleness
        );
        var change = new float[_layout.Elements];
        for (var set = _sums.Length - 1; set >= 0; set--)
        {
            file.Read(set, 0, change);
            _sums[set].Add(0, change, set == 0 ? weight.Coefficient : weight.Coefficient2, Bits);
        }
        _a += ExactScalar.Of(weight.A);
        _b += ExactScalar.Of(weight.B);
        _updates++;
        return change;
    }

    public PartialSum ToPartialSum() => PartialSum.Of(_sums);

    public RoundTotals Totals(int round, int devices) =>
        new(round, _updates, devices, ExactScalar.ToDouble(_a), ExactScalar.ToDouble(_b))
        {
            Step = round,
        };

    public void Dispose()
    {
        foreach (var sum in _sums)
            sum.Dispose();
    }
}
