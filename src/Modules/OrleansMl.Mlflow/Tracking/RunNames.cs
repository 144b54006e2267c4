namespace OrleansMl.Mlflow.Tracking;

/// <summary>Names runs that the client left unnamed, in the form that MLflow's users know: <c>quiet-heron-417</c>.</summary>
internal static class RunNames
{
    private static readonly string[] Adjectives =
        "amber brisk calm clever dusty eager fair gentle hardy keen lively mellow nimble patient proud quiet rapid rustic sandy silver steady sunny tidy vivid".Split(
            ' '
        );

    private static readonly string[] Animals =
        "badger beaver bison crane dingo egret falcon ferret gecko heron ibis jackal lemur lynx marten newt osprey otter puffin raven stoat tapir walrus wren".Split(
            ' '
        );

    /// <summary>Derives the name from a run's random hexadecimal ID.</summary>
    public static string Of(string runId)
    {
        var bytes = Convert.FromHexString(runId);
        return $"{Adjectives[bytes[0] % Adjectives.Length]}-{Animals[bytes[1] % Animals.Length]}-{BitConverter.ToUInt16(bytes, 2) % 1000}";
    }
}
