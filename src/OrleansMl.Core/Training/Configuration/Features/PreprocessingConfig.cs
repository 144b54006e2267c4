namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The preprocessing of raw values. The feature type determines which members apply.</summary>
public record PreprocessingConfig
{
    /// <summary>Number, Vector and Image: scaling. Number targets too.</summary>
    public virtual ScalingKind Scaling { get; init; }

    /// <summary>Number, Binary and Date: the imputation strategy.</summary>
    public virtual MissingValueKind Missing { get; init; }
}
