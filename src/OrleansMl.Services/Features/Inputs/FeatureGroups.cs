using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Compares the origins of features.</summary>
internal static class FeatureGroups
{
    /// <summary>Returns a value that is equal for features that one lookup returns together.</summary>
    public static (string View, string Keys, string? OwnEventTime) KeyOf(FeatureOrigin feature) =>
        (feature.View, string.Join('\n', feature.Keys), feature.OwnEventTime);

    /// <summary>Returns whether two origins give every row the same value.</summary>
    public static bool AreSame(FeatureOrigin one, FeatureOrigin other) =>
        one.Name == other.Name && KeyOf(one) == KeyOf(other);
}
