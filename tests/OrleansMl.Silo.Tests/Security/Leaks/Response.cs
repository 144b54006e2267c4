using System.Text;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>A response or an error, with all of its bytes.</summary>
internal sealed record Response(bool IsAccepted, string Status, byte[] Bytes)
{
    public string Text => Encoding.UTF8.GetString(Bytes);

    public override string ToString() =>
        $"{Status} {Text[..Math.Min(Text.Length, 200)].ReplaceLineEndings(" ")}";
}
