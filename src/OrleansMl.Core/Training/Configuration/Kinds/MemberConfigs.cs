namespace OrleansMl.Core.Training.Configuration.Kinds;

/// <summary>Derives a standalone configuration for each ensemble member.</summary>
internal static class MemberConfigs
{
    /// <summary>Keys that are set per member.</summary>
    private static readonly string[] PerMemberKeys =
    [
        "model_type",
        "trees",
        "combiner",
        "trainer",
        "members",
    ];

    public static TrainingConfig Of(TrainingConfig config, int member)
    {
        var path = $"members[{member}].";
        var keys = config.Members[member];
        return config with
        {
            ModelType = keys.ModelType,
            Trees = keys.Trees,
            Combiner = keys.Combiner,
            Trainer = keys.Trainer,
            Members = [],
            IsMember = true,
            Places = config
                .Places.Where(place => !PerMemberKeys.Contains(place.Key.Split('.', '[')[0]))
                .Concat(
                    config
                        .Places.Where(place => place.Key.StartsWith(path, StringComparison.Ordinal))
                        .Select(place => KeyValuePair.Create(place.Key[path.Length..], place.Value))
                )
                .ToDictionary(),
        };
    }
}
