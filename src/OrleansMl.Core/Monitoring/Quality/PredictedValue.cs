namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>A compact prediction for one row, stored until its outcome arrives: a class with probabilities, or a number.</summary>
public sealed record PredictedValue
{
    /// <summary>The number of top probabilities kept.</summary>
    public const int MaxClasses = 100;

    /// <summary>The predicted class, or null for regression.</summary>
    public string? Label { get; init; }

    /// <summary>The probability of <see cref="Label"/>; null: the model gave none.</summary>
    public double? Confidence { get; init; }

    /// <summary>Probabilities by class, at most <see cref="MaxClasses"/>; null: the model gave none.</summary>
    public IReadOnlyDictionary<string, double>? Probabilities { get; init; }

    /// <summary>The mean probability of the classes that are left out.</summary>
    public double Rest { get; init; }

    /// <summary>The sum of the squares of all probabilities.</summary>
    public double Squares { get; init; }

    /// <summary>The predicted number, or null for classification.</summary>
    public double? Number { get; init; }

    /// <summary>The values of a vector output, which only comparisons read; otherwise empty.</summary>
    internal ReadOnlyMemory<double> Vector { get; init; }

    /// <summary>Returns the model's spelling of a true label, or the label itself if it matches no class.</summary>
    public string MatchClass(string label) => ClassSpelling.Match(this, label);
}
