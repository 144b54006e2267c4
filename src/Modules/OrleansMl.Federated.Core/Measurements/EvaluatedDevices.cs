namespace OrleansMl.Federated.Core.Measurements;

/// <summary>How the devices of an evaluation relate to the people that its gains describe.</summary>
public enum EvaluatedDevices
{
    /// <summary>They are the people of interest, as the sites of a consortium are.</summary>
    Population,

    /// <summary>They took no part in the job's training.</summary>
    Unseen,

    /// <summary>They may have trained the model, so it suits them better than others.</summary>
    Seen,
}
