using TimeZoneConverter;

namespace OrleansMl.Platform;

/// <summary>Resolves names such as <c>Europe/Berlin</c> on every platform.</summary>
public static class IanaTimeZones
{
    private const string Example = "Europe/Berlin";

    /// <summary>Explains why <see cref="Find"/> returned null for a name.</summary>
    public static string DescribeUnknown(string name) =>
        $"expected an IANA time zone such as {Example}, got '{name}'."
        + (Find(Example) is null ? " This machine has no time zone database; install tzdata." : "");

    /// <summary>Returns null for an unknown name, and for a Windows name, which a Linux silo could not resolve.</summary>
    public static TimeZoneInfo? Find(string name)
    {
        if (
            TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone)
            && (zone.HasIanaId || zone.Id == "UTC")
        )
            return zone;

        // .NET maps IANA names to Windows names with ICU, which invariant globalization turns off.
        return
            OperatingSystem.IsWindows()
            && TZConvert.TryIanaToWindows(name, out var windowsName)
            && TimeZoneInfo.TryFindSystemTimeZoneById(windowsName, out zone)
            ? zone
            : null;
    }
}
