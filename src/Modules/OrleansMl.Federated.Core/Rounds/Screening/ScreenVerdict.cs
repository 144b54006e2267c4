using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Rounds.Screening;

/// <summary>The result of screening an update.</summary>
public sealed record ScreenVerdict
{
    /// <summary>Accepts the update unchanged.</summary>
    public static ScreenVerdict Accept { get; } = new();

    /// <summary>The rejection reason from <see cref="UpdateRefusals"/>, or null if accepted.</summary>
    public string? Refusal { get; private init; }

    /// <summary>A human-readable reason with the expected and actual values.</summary>
    public string Message { get; private init; } = "";

    /// <summary>The scale applied to the update, in (0, 1].</summary>
    public double Factor { get; private init; } = 1;

    /// <summary>Accepts the update scaled by a factor.</summary>
    internal static ScreenVerdict Scale(double factor) => new() { Factor = factor };

    /// <summary>Rejects the update.</summary>
    internal static ScreenVerdict Reject(string rejection, string message) =>
        new() { Refusal = rejection, Message = message };
}
