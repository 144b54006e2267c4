using OrleansMl.Contracts.Federated;

namespace OrleansMl.Core.Federated.Rounds.Screening;

/// <summary>What becomes of an update.</summary>
public sealed record ScreenVerdict
{
    /// <summary>It counts as it is.</summary>
    public static ScreenVerdict Accept { get; } = new();

    /// <summary>Why it doesn't count: one of <see cref="UpdateRefusals"/>. Null: it does.</summary>
    public string? Refusal { get; private init; }

    /// <summary>The same for people: what was expected and what came.</summary>
    public string Message { get; private init; } = "";

    /// <summary>Multiplies the update, over 0 to 1.</summary>
    public double Factor { get; private init; } = 1;

    /// <summary>It counts when multiplied by a factor.</summary>
    internal static ScreenVerdict Scale(double factor) => new() { Factor = factor };

    /// <summary>It doesn't count.</summary>
    internal static ScreenVerdict Refuse(string refusal, string message) =>
        new() { Refusal = refusal, Message = message };
}
