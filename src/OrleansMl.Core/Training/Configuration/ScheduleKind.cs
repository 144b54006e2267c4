namespace OrleansMl.Core.Training.Configuration;

/// <summary>The learning rate schedule after warm-up; a pure function of the step.</summary>
public enum ScheduleKind
{
    /// <summary>No decay.</summary>
    Constant,

    /// <summary>Decays linearly to FinalFraction at the last step.</summary>
    Linear,

    /// <summary>Cosine annealing to FinalFraction (Loshchilov and Hutter 2017).</summary>
    Cosine,

    /// <summary>Multiplies by Gamma every StepEpochs.</summary>
    Step,

    /// <summary>Multiplies by Gamma every epoch.</summary>
    Exponential,
}
