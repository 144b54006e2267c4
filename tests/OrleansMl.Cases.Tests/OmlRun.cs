using System.Text.Json;

namespace OrleansMl.Cases.Tests;

public sealed record OmlRun(int Code, string Out, string Error)
{
    /// <summary>What <c>--json</c> wrote.</summary>
    public JsonElement Json => JsonSerializer.Deserialize<JsonElement>(Out);

    /// <summary>Asserts the exit code, showing all output on failure.</summary>
    public OmlRun Ended(int code)
    {
        Assert.True(Code == code, $"expected exit code {code}, got {Code}\n{Out}\n{Error}");
        return this;
    }

    public OmlRun Done() => Ended(0);
}
