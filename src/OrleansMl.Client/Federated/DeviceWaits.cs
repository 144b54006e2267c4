using System.Security.Cryptography;

namespace OrleansMl.Client.Federated;

/// <summary>The waits that a device does not get with jitter from the cluster. Devices that fail together must not return together.</summary>
internal static class DeviceWaits
{
    /// <summary>The wait if the cluster names none.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    /// <summary>A long wait can be the appointment for a round, which the device must not miss.</summary>
    private static readonly TimeSpan MaxJitter = TimeSpan.FromSeconds(10);

    public static TimeSpan DrawPause() => Jittered(Pause);

    /// <summary>Lengthens a wait by up to a quarter.</summary>
    public static TimeSpan Jittered(TimeSpan wait)
    {
        var ticks = (int)Math.Clamp(wait.Ticks / 4, 0, MaxJitter.Ticks);
        return wait + TimeSpan.FromTicks(RandomNumberGenerator.GetInt32(ticks + 1));
    }
}
