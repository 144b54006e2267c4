using System.Globalization;

namespace OrleansMl.Services.Operations;

/// <summary>
/// OrleansMl formats and parses numbers in the current culture and expects it to be invariant. Each entry point from an application
/// opens this scope. Tasks and threads that start inside it inherit the culture.
/// </summary>
internal readonly struct InvariantCultureScope(CultureInfo previous) : IDisposable
{
    public static InvariantCultureScope Enter()
    {
        var scope = new InvariantCultureScope(CultureInfo.CurrentCulture);
        Switch(CultureInfo.InvariantCulture);
        return scope;
    }

    public void Dispose() => Switch(previous);

    // Each assignment copies the execution context.
    private static void Switch(CultureInfo culture)
    {
        if (!ReferenceEquals(CultureInfo.CurrentCulture, culture))
            CultureInfo.CurrentCulture = culture;
    }
}
