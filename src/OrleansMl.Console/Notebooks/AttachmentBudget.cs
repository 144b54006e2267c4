using System.Runtime.InteropServices;
using System.Text.Json;

namespace OrleansMl.Console.Notebooks;

/// <summary>Limits the attachments on a notebook's page. Each use copies the whole image, so a small file could otherwise fill the silo's memory.</summary>
internal sealed class AttachmentBudget(JsonElement notebook)
{
    private const int MinCharacters = 1 << 20;

    private long _left = MinCharacters + (2L * JsonMarshal.GetRawUtf8Value(notebook).Length);

    /// <summary>The number of images that did not fit.</summary>
    public int Omitted { get; private set; }

    /// <summary>Returns the data URL if it fits into the remaining budget, or else null.</summary>
    public string? Take(string? url)
    {
        if (url is null)
            return null;
        if (url.Length > _left)
        {
            Omitted++;
            return null;
        }

        _left -= url.Length;
        return url;
    }
}
