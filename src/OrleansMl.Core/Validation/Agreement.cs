using System.Numerics.Tensors;

namespace OrleansMl.Core.Validation;

/// <summary>The correlation, over a range of rows, between a column and its prediction from the other columns.</summary>
internal sealed class Agreement
{
    private readonly double[][] _values;
    private readonly double[][] _predictions;

    public Agreement(IEnumerable<double[]> values, IEnumerable<double[]> said, Range rows)
    {
        _values = Standardize(values, rows);
        _predictions = Standardize(said, rows);
        Correlation = Products(0).Average();
    }

    public double Correlation { get; }

    /// <summary>Whether both series vary; otherwise the correlation is undefined.</summary>
    public bool IsKnown => !double.IsNaN(Correlation);

    /// <summary>Multiplies each row's prediction by the value at the given row offset. The mean of the products is a correlation.</summary>
    public double[] Products(int below)
    {
        var turn = below < 0 ? ^-below : below;
        return MutualRegression.RowProducts(
            _predictions,
            [.. _values.Select(double[] (aspect) => [.. aspect[turn..], .. aspect[..turn]])]
        );
    }

    /// <summary>Returns each row's influence on the correlation.</summary>
    public double[] Influences(double correlation)
    {
        double[][] both = [.. _values, .. _predictions];
        var influences = MutualRegression.RowProducts(both, both);
        TensorPrimitives.MultiplyAdd<double>(influences, -correlation / 2, Products(0), influences);
        return influences;
    }

    private static double[][] Standardize(IEnumerable<double[]> aspects, Range rows)
    {
        double[][] parts = [.. aspects.Select(aspect => aspect[rows])];
        foreach (var part in parts)
            TensorPrimitives.Subtract(part, part.Average(), part);
        var spread = Math.Sqrt(MutualRegression.RowProducts(parts, parts).Average());
        foreach (var part in parts)
            TensorPrimitives.Divide(part, spread > 1e-9 ? spread : double.NaN, part);
        return parts;
    }
}
