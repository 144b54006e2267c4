using TimeZoneConverter;

namespace OrleansMl.Platform;

/// <summary>Resolves names such as <c>Europe/Berlin</c> on every platform.</summary>
public static class IanaTimeZones
{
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
