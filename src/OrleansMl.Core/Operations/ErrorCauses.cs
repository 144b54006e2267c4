namespace OrleansMl.Core.Operations;

/// <summary>The values of <see cref="Contracts.InvalidInputException.Cause"/>. They cross processes and releases, so they never change.</summary>
public static class ErrorCauses
{
    /// <summary>A request names an input that the model does not have.</summary>
    public const string UnknownInput = "unknown_input";

    /// <summary>An explanation's baseline needs a training mean that was not recorded.</summary>
    public const string UnknownTrainingMean = "unknown_training_mean";

    /// <summary>Loading or warming up a model exceeded its time limit.</summary>
    public const string LoadTimeout = "load_timeout";

    /// <summary>A native library is not published for this platform.</summary>
    public const string UnsupportedPlatform = "unsupported_platform";

    /// <summary>A job needs LibTorch, and the worker was built without it.</summary>
    public const string MissingLibTorch = "missing_libtorch";

    /// <summary>A request has no value for an input that needs one.</summary>
    public const string MissingValue = "missing_value";

    /// <summary>A request has a value of the wrong type or shape.</summary>
    public const string InvalidValue = "invalid_value";

    /// <summary>A file is not valid text in its encoding, and the option <c>encoding</c> can name another.</summary>
    public const string InvalidEncoding = "invalid_encoding";

    /// <summary>The model returned NaN or overflowed.</summary>
    public const string NonFinitePrediction = "non_finite_prediction";
}
