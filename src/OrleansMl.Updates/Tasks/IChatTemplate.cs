using System.Text.Json;

namespace OrleansMl.Updates.Tasks;

/// <summary>Writes a <see cref="Conversation"/> as the text that a language model reads. Thread-safe.</summary>
public interface IChatTemplate
{
    /// <summary>Returns the text, and the ranges that the assistant would generate.</summary>
    /// <param name="messages">The conversation.</param>
    /// <param name="learnedFrom">The position of the first message that may have a range.</param>
    /// <exception cref="Contracts.InvalidInputException">The template rejects the messages, or is not supported.</exception>
    (string Text, IReadOnlyList<Range> Turns) Render(
        IReadOnlyList<JsonElement> messages,
        int learnedFrom
    );

    /// <summary>Returns the text after which the assistant's next turn begins.</summary>
    /// <exception cref="Contracts.InvalidInputException">The template rejects the messages, or is not supported.</exception>
    string RenderPrompt(IReadOnlyList<JsonElement> messages);
}
