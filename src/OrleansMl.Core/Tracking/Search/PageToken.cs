using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Tracking.Search;

/// <summary>Converts between offsets and page tokens, which have MLflow's form: Base64 of <c>{"offset": N}</c>.</summary>
public static class PageToken
{
    private const int MaxOffset = 1_000_000_000;

    /// <summary>Returns the token of the page that begins at an offset.</summary>
    public static string Create(int offset) =>
        Convert.ToBase64String(JsonSerializer.SerializeToUtf8Bytes(new { offset }));

    /// <summary>Returns a token's offset; 0 for no token.</summary>
    /// <exception cref="InvalidInputException">The token was not made by <see cref="Create"/>.</exception>
    public static int Parse(string? token)
    {
        if (string.IsNullOrEmpty(token))
            return 0;

        try
        {
            using var json = JsonDocument.Parse(Convert.FromBase64String(token));
            var offset = json.RootElement.GetProperty("offset").GetInt32();
            return offset is >= 0 and <= MaxOffset ? offset : throw new FormatException();
        }
        catch (Exception e)
            when (e
                    is FormatException
                        or JsonException
                        or InvalidOperationException
                        or KeyNotFoundException
            )
        {
            throw new InvalidInputException(
                $"Invalid page token '{token}'. Send the next_page_token of the previous page, or no token for the first page.",
                e
            );
        }
    }
}
