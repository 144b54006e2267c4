namespace OrleansMl.Contracts.Federated;

/// <summary>Why a device that checks in cannot train. It takes no place in the round, and the job counts the reason.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceDecline")]
public sealed record DeviceDecline
{
    /// <summary>No example has a column that the model requires.</summary>
    public const string MissingColumn = "missing_column";

    /// <summary>The device has examples, but none is usable.</summary>
    public const string InvalidExamples = "invalid_examples";

    /// <summary>The device has no examples.</summary>
    public const string NoExamples = "no_examples";

    /// <summary>The SDK does not support the model's manifest, or one of its inputs.</summary>
    public const string UnsupportedModel = "unsupported_model";

    /// <summary>The model needs a subword tokenizer, which the SDK lacks.</summary>
    public const string Tokenizer = "tokenizer";

    /// <summary>One of this type's constants. Any other reason is counted as <c>other</c>.</summary>
    [Id(0)]
    public required string Reason { get; init; }

    /// <summary>The manifest's name of the column that the reason refers to, or null.</summary>
    [Id(1)]
    public string? Column { get; init; }
}
