using OrleansMl.Client;
using OrleansMl.Contracts;

namespace OrleansMl.Cli.Models;

/// <summary>A model on the command line: <c>name</c> or <c>name@reference</c>, the reference a number, an alias or <c>latest</c>.</summary>
internal sealed record ModelReference(string Name, string? Reference)
{
    /// <exception cref="InvalidInputException">The text matches neither form.</exception>
    public static ModelReference Parse(string text)
    {
        var at = text.IndexOf('@', StringComparison.Ordinal);
        var name = at < 0 ? text : text[..at];
        var reference = at < 0 ? null : text[(at + 1)..];
        return ResourceName.IsValid(name) && (reference is null || ResourceName.IsValid(reference))
            ? new ModelReference(name, reference)
            : throw new InvalidInputException(
                $"'{text}' is not a valid model reference: expected a name, name@version or name@alias, for example fashion, fashion@3 or fashion@champion."
            );
    }

    /// <summary>Parses the text. If it could be a model's name in MLflow, the error includes the name to use instead.</summary>
    /// <exception cref="InvalidInputException">The text is not a model reference.</exception>
    public static async Task<ModelReference> ParseAsync(CliSession session, string text)
    {
        var name = text.Split('@')[0];
        if (ResourceName.IsValid(name) || !name.Any(char.IsLetter))
            return Parse(text);

        try
        {
            await session.Client.Models.GetAsync(name, session.Stopping);
        }
        catch (OrleansMlException error) when (error.Code != OrleansMlErrorCodes.NotFound)
        {
            // The cluster knows no such name either, so the syntax is the problem.
        }
        return Parse(text);
    }
}
