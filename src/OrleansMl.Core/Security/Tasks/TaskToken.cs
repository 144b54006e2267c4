using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Security.Tasks;

/// <summary>The credential of a running attempt. Only the task's grain can verify it, so it stops working the moment the attempt ends.</summary>
/// <param name="Task">The task's ID.</param>
/// <param name="Attempt">The attempt's number.</param>
/// <param name="Proof">A value derived from the task's secret and the attempt's number.</param>
public sealed record TaskToken(string Task, int Attempt, string Proof)
{
    /// <summary>The beginning of every task token.</summary>
    public const string Prefix = "omltask_";

    private const int ProofLength = 64;

    /// <summary>Creates a task's secret.</summary>
    public static string NewSecret() => RandomNumberGenerator.GetHexString(ProofLength);

    /// <summary>Creates an attempt's token.</summary>
    public static TaskToken Create(string task, int attempt, string secret) =>
        new(
            task,
            attempt,
            Convert.ToHexStringLower(
                HMACSHA256.HashData(Convert.FromHexString(secret), BitConverter.GetBytes(attempt))
            )
        );

    /// <summary>Reads a token; returns null if the text is not one.</summary>
    public static TaskToken? Parse(string text) =>
        text.StartsWith(Prefix, StringComparison.Ordinal)
        && text[Prefix.Length..].Split('~') is [var task, var number, { Length: ProofLength } proof]
        && ResourceName.IsValid(task)
        && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var attempt)
            ? new TaskToken(task, attempt, proof)
            : null;

    /// <summary>Checks in constant time that the token was created from a secret.</summary>
    public bool Matches(string secret) =>
        CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes(Proof),
            Encoding.UTF8.GetBytes(Create(Task, Attempt, secret).Proof)
        );

    /// <summary>Writes the token as callers send it.</summary>
    public string ToText() => $"{Prefix}{Task}~{Attempt}~{Proof}";
}
