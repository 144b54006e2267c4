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
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        return scope;
    }

    public void Dispose() => CultureInfo.CurrentCulture = previous;
}
