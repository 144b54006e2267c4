using System.Globalization;
using System.Numerics;

namespace OrleansMl.Core.Features;

/// <summary>Writes finite floating-point numbers as JSON that readers do not take for integers.</summary>
public static class FloatText
{
    /// <summary>Returns the shortest text that reads back as the value, with a decimal point or an exponent.</summary>
    public static string Of<T>(T value)
        where T : IFloatingPointIeee754<T>
    {
        var text = value.ToString("R", CultureInfo.InvariantCulture);
        return text.AsSpan().ContainsAny('.', 'E') ? text : $"{text}.0";
    }
}
