using OrleansMl.Contracts;

namespace OrleansMl.Grains.Operations;

/// <summary>Validates command IDs, which must be short because they are stored in grain state.</summary>
internal static class CommandIds
{
    public const int MaxLength = 200;

    /// <exception cref="InvalidInputException">The id is empty or too long.</exception>
    public static void Check(string? commandId)
    {
        if (string.IsNullOrWhiteSpace(commandId) || commandId.Length > MaxLength)
            throw new InvalidInputException(
                $"commandId: expected 1 to {MaxLength} characters, got {commandId?.Length ?? 0}. Use a unique ID for each command, and the same ID when you retry it."
            );
    }
}
