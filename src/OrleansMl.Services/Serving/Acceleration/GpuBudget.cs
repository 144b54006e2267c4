using System.Text.RegularExpressions;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Documents;

namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>A GPU that serves models, and the memory that they may use on it.</summary>
/// <param name="Device">The accelerator, such as <c>cuda:0</c>.</param>
/// <param name="Bytes">The memory budget.</param>
public sealed partial record GpuBudget(string Device, long Bytes)
{
    private const long DefaultBytes = 4L << 30;

    /// <summary>The accelerator's name without its number.</summary>
    public string KindName => Device.Split(':')[0];

    /// <summary>The policy value that requests this kind of accelerator.</summary>
    public ServingDevice Kind => Enum.Parse<ServingDevice>(KindName, ignoreCase: true);

    /// <summary>Reads <c>cuda:0</c> or <c>webgpu:0=512MiB</c>; null if the text has another form.</summary>
    public static GpuBudget? Parse(string text)
    {
        if (Syntax().Match(text) is not { Success: true } match)
            return null;

        var size = match.Groups["size"];
        return (size.Success ? ByteSize.Parse(size.Value) : DefaultBytes) is > 0 and { } bytes
            ? new(match.Groups["device"].Value, bytes)
            : null;
    }

    [GeneratedRegex(
        "^(?<device>(?:cuda|webgpu):(?:0|[1-9][0-9]{0,2}))(?:=(?<size>.+))?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1_000
    )]
    private static partial Regex Syntax();
}
