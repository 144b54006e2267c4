namespace OrleansMl.Federated.Core.Devices;

/// <summary>The claims in a device token.</summary>
/// <param name="LabelSet">The device's <see cref="LabelSet"/> when the token was issued.</param>
/// <param name="Expires">The expiry time, with one-second precision.</param>
public readonly record struct DeviceClaims(long Number, int LabelSet, DateTimeOffset Expires);
